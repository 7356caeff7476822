/** Returns the time in milliseconds on the machine's monotonic clock, which all processes share on Linux and macOS. */
export function nowOfMachineMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
