import { row } from './row.js';

/** Errors that end the session of an agent. */
export const sessionErrors = {
  SESSION_REPLACED: row('node {id} has opened a newer connection to the managers', 'ABORTED', true),
  NODE_COPIED: row(
    'this machine is a copy of node {id}, which runs at {addr}. The tasks on this machine were stopped. Run "swarm leave" here, then "swarm join"',
    'FAILED_PRECONDITION',
    true,
  ),
  SESSION_RENEWED: row('the connection of this node to the managers must be opened again: {why}', 'UNAVAILABLE', true),
};
