// These two modules are imported directly, so that the console's page does not bundle the codecs.
export { Right } from '@grove/wire/dist/client/rights';
export { ErrorCode, errorName } from '@grove/wire/dist/client/error-code';
