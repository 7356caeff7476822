/** A remark in a preview or a report. If `paths` is empty, the remark does not apply and is not shown. */
export interface Notice {
  readonly text: string;
  readonly paths?: readonly string[];
  readonly isWarning?: boolean;
}
