/** Builds the objects of access.proto from partial input, with defaults for all missing fields (as in objects.ts). */
import type { GrantInput } from './gen/swarm/v1/Grant.js';
import { getCodec } from './messages.js';
import type { Grant } from './types.js';

export const makeGrant = (input: GrantInput): Grant =>
  getCodec<GrantInput, Grant>('Grant').canonical({ ...input, version: input.version ?? {} });
