import { makeReadyCheck } from '../../proto/blank.js';
import type { ReadyCheck } from '../../proto/types.js';
import type { ReadyConfig } from '../schema/ready.js';
import { wordsOf } from './volume-policies.js';

export function convertReady({ command, ...settings }: ReadyConfig): ReadyCheck {
  return makeReadyCheck({ ...settings, command: wordsOf(command) });
}
