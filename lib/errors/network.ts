import { defineError } from './row.js';

/** Errors about the networks of a node. */
export const networkErrors = {
  NETWORK_MISSING: defineError('this node does not know network {id} yet', 'FAILED_PRECONDITION', { retryable: true }),
  NETWORK_UNUSABLE: defineError('this node cannot create network {name}: {detail}', 'FAILED_PRECONDITION'),
  NETWORK_BLOCKED: defineError('{refusal}. {blockers}', 'FAILED_PRECONDITION'),
  NETWORK_HIDDEN: defineError(
    'Docker Engine stopped while it created this network. Now it refuses the network, though it does not list it. To clear this, stop the engine, delete {file}, and start the engine. This also deletes the networks that you made with "docker network create"',
    'FAILED_PRECONDITION',
  ),
  NETWORK_NOT_READY: defineError('network {name} is not ready on this node: {detail}', 'UNAVAILABLE', {
    retryable: true,
  }),
  ENCRYPTION_UNAVAILABLE: defineError(
    'The swarm requires encryption between its nodes, but {node} cannot encrypt: {problem}. Fix that, and run this command again',
    'FAILED_PRECONDITION',
  ),
  TUNNEL_MISSING: defineError(
    'The swarm requires encryption between its nodes, but:{lines}\nThe node has joined. Its overlay networks reach no node to which it has no tunnel. Fix the cause, and run this command again to test it. To allow plain text instead, run "swarm update --encryption on" on a manager.',
    'FAILED_PRECONDITION',
  ),
  COMMAND_FAILED: defineError('{command} failed: {detail}', 'INTERNAL', { retryable: true }),
  WORD_REFUSED: defineError(
    '"{word}" contains characters that are not allowed in network settings',
    'INVALID_ARGUMENT',
  ),
};
