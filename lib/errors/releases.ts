import { row } from './row.js';

/** Errors of revisions, deploys and canaries. */
export const releases = {
  NO_CANARIES: row('{what} has no canaries that wait for a promotion', 'FAILED_PRECONDITION'),
  CANARIES_NOT_UP: row(
    'not all canaries of service {name} serve at present. Use "swarm service ps {name}" to see why, and promote them when they do',
    'FAILED_PRECONDITION',
  ),
  OTHER_CANARIES: row(
    'the canaries of service {name} do not run {meant}. Use "swarm service history {name}" to see what they run',
    'FAILED_PRECONDITION',
  ),
};
