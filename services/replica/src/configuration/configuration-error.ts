/** An invalid configuration. The message is a single line without secrets. The process exits with code 2. */
export class ConfigurationError extends Error {}
