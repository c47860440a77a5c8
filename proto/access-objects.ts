/** Creates complete objects of access.proto, as objects.ts does for the others. */
import type { GrantInput } from './gen/swarm/v1/Grant.js';
import { codec } from './messages.js';
import type { Grant } from './types.js';

export const makeGrant = (input: GrantInput): Grant =>
  codec<GrantInput, Grant>('Grant').canonical({ ...input, version: input.version ?? {} });
