import { row } from './row.js';

/** Errors about the networks of a node. */
export const networkErrors = {
  NETWORK_MISSING: row('this node does not know network {id} yet', 'FAILED_PRECONDITION', true),
  NETWORK_UNUSABLE: row('this node cannot create network {name}: {detail}', 'FAILED_PRECONDITION'),
  NETWORK_HIDDEN: row(
    'Docker Engine stopped while it created this network. Now it refuses the network, though it does not list it. To clear this, stop the engine, delete {file}, and start the engine. This also deletes the networks that you made with "docker network create"',
    'FAILED_PRECONDITION',
  ),
  NETWORK_NOT_READY: row('network {name} is not ready on this node: {detail}', 'UNAVAILABLE', true),
  COMMAND_FAILED: row('{command} failed: {detail}', 'INTERNAL', true),
  WORD_REFUSED: row('"{word}" contains characters that are not allowed in network settings', 'INVALID_ARGUMENT'),
};
