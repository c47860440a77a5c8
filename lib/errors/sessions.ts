import { defineError } from './row.js';

/** Errors that end the session of an agent. */
export const sessionErrors = {
  SESSION_REPLACED: defineError('node {id} has opened a newer connection to the managers', 'ABORTED', {
    retryable: true,
  }),
  NODE_COPIED: defineError(
    'this machine is a copy of node {id}, which runs at {addr}. The tasks on this machine were stopped. Run "swarm leave" here, then "swarm join"',
    'FAILED_PRECONDITION',
    { retryable: true },
  ),
  SESSION_RENEWED: defineError(
    'the connection of this node to the managers must be opened again: {why}',
    'UNAVAILABLE',
    { retryable: true },
  ),
};
