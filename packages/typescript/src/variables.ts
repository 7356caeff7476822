import { cleanSetting } from '@grove/platform/setting-text';

/** The syntax of the GROVE_* variables. The CLI loads this file for its help, so it must stay small. */

/** The replicas of `npm start` and `grove start`. */
export const DEFAULT_ENDPOINTS = '127.0.0.1:7411,127.0.0.1:7412,127.0.0.1:7413';

/** Splits the value of a variable such as GROVE_AUTH. */
export function splitCredentials(text = ''): string[] {
  return cleanSetting(text)
    .split(/[ \r\n]/)
    .filter((each) => each !== '');
}
