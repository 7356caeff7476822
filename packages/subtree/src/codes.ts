// These two modules are imported directly, so that the console's page does not bundle the codecs.
export { Right } from '@grove/wire/client/rights';
export { ErrorCode, errorName } from '@grove/wire/client/error-code';
