/**
 * Builds a Grant (the stored name, role and expiry of a user's certificate or sign-in) from partial input, with
 * defaults for all missing fields.
 */
import type { GrantInput } from './gen/swarm/v1/Grant.js';
import { getCodec } from './messages.js';
import type { Grant } from './types.js';

export const makeGrant = (input: GrantInput): Grant =>
  getCodec<GrantInput, Grant>('Grant').canonical({ ...input, version: input.version ?? {} });
