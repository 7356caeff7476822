/** How many request IDs are retained, and for how long. The constants have their own module, so that fault tests can lower them. */

export const REQUEST_IDS_MAX = 100_000;
export const REQUEST_ID_KEPT_MS = 5 * 60_000;
/** No load evicts a younger ID. Admission throttles new IDs instead, if their number becomes too large. */
export const REQUEST_ID_KEPT_MS_MIN = 30_000;
