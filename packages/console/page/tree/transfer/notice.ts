/** A remark in a preview or a report. If `paths` is empty, the remark does not apply and is not shown. */
export interface Notice {
  readonly text: string;
  readonly paths?: readonly string[];
  readonly isWarning?: boolean;
  /** True if the result will or may lack something. The action then requires the user's consent, and is not reported as a success. */
  readonly isOmission?: boolean;
}

export function omissionsIn(notices: readonly Notice[]): readonly Notice[] {
  return notices.filter(({ isOmission = false, paths }) => isOmission && paths?.length !== 0);
}
