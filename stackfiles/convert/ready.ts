import { makeReadyCheck } from '../../proto/blank.js';
import type { ReadyCheck } from '../../proto/types.js';
import type { ReadyConfig } from '../schema/ready.js';
import { toArgv } from './volume-policies.js';

/** Converts `x-ready`, the readiness check of a service. */
export function convertReady({ command, ...settings }: ReadyConfig): ReadyCheck {
  return makeReadyCheck({ ...settings, command: toArgv(command) });
}
