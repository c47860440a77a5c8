import { defineError } from './row.js';

/**
 * Errors of moves of volumes between nodes. A move copies the files in several incremental passes while the tasks run,
 * and stops the tasks only for the last pass (the "pause"). Until the end, the new data is in a separate staging
 * volume.
 */
export const moveErrors = {
  MOVE_REFUSED: defineError('cannot move the volume {name}: {why}', 'FAILED_PRECONDITION'),
  MOVE_NEEDLESS: defineError('the volume {name} is already on {node}', 'ALREADY_EXISTS'),
  MOVE_UNREACHABLE: defineError(
    'swarmd cannot copy the volume {name} incrementally. That needs GNU tar, and an engine on the same host that is not rootless. Stop the service, and use "swarm volume cp"',
    'FAILED_PRECONDITION',
  ),
  MOVE_TOO_MANY_FILES: defineError(
    'the volume has too many files for an incremental copy. Stop the service, and use "swarm volume cp"',
    'RESOURCE_EXHAUSTED',
  ),
  MOVE_NO_SPACE: defineError(
    'the data takes {needed}, and the disk of {node} can spare only {spare}',
    'RESOURCE_EXHAUSTED',
  ),
  MOVE_PAUSE_TOO_LONG: defineError(
    'the last pass would stop the tasks for about {expected}, and --max-pause allows {limit}. Increase it, or try again when there are fewer writes',
    'FAILED_PRECONDITION',
  ),
  MOVE_PAUSE_OVER: defineError(
    'the move of the volume {name} exceeded the maximum pause of {limit}. Repeat it with a longer --max-pause',
    'DEADLINE_EXCEEDED',
  ),
  MOVE_FILES_FAILED: defineError('cannot access the files of the volume: {detail}', 'FAILED_PRECONDITION'),
  MOVE_FORGOTTEN: defineError('swarmd was restarted during the move. Run the command again', 'ABORTED'),
  MOVE_DIFFERS: defineError(
    'the copy of the volume {name} differs from the original, since folders were renamed during a pass or something else writes to it. Run the command again',
    'ABORTED',
  ),
  DRAIN_WITHOUT_MOVE: defineError('{why}. So {node} was not changed, and no volume moves', 'FAILED_PRECONDITION'),
  DRAIN_LEFT_VOLUMES: defineError(
    '{node} is drained, but these volumes stay there with their tasks: {volumes} ({why}). Remove the cause and run this command again, or stop those tasks with {stop}',
    'FAILED_PRECONDITION',
  ),
  STAGING_GONE: defineError(
    'the new data of the volume {name} is gone: the node was restarted, or the data was removed. Run the command again',
    'ABORTED',
  ),
  VOLUME_RESULT_GONE: defineError(
    'the result of the {kind} of {name} is no longer stored. "swarm volume ls" shows the volume',
    'NOT_FOUND',
  ),
};
