/** Formats a count with its noun, such as `1,000 znodes`. */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`;
}

/** Formats a zxid in hexadecimal, as ZooKeeper's tools do. */
export function hexZxid(zxid: number): string {
  return `0x${zxid.toString(16)}`;
}

/** Formats a size in bytes or megabytes. */
export function megabytes(bytes: number): string {
  return bytes < 100_000 ? `${bytes} bytes` : `${(bytes / 1_000_000).toFixed(1)} MB`;
}

export function seconds(value: number): string {
  return `${value.toFixed(1)} s`;
}
