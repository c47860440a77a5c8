import { row } from './row.js';

/**
 * Errors about project files: the local files and folders that a stack mounts, and that a deploy uploads to the
 * cluster.
 */
export const projectFileErrors = {
  PROJECT_FILES_TOO_LARGE: row(
    '{path} has more than {limit}, which is the most that a deploy sends for one mount. List what the tasks do not need in .swarmignore. Put code into an image ("build"), and data into a volume ("swarm volume cp")',
    'RESOURCE_EXHAUSTED',
  ),
  PROJECT_FILES_PILED_UP: row(
    '{path} is too large, including the ignored files retained from earlier deploys. To delete those missing from this checkout, list their folder in .swarmignore with "!", as in "!/public/build"',
    'RESOURCE_EXHAUSTED',
  ),
  PROJECT_LINK_LEAVES: row(
    '{path} resolves through a symbolic link to {target}, outside the project. Copy the files into the project, or use that path directly',
    'INVALID_ARGUMENT',
  ),
  PROJECT_FILE_CHANGED: row('{path} has changed during the deploy. Deploy again', 'ABORTED'),
  PROJECT_FOLDER_ON_HOST: row(
    '"x-folder" makes {path} the volume {volume}, but its data is in {source} on {node}. To copy it, run "swarm stack deploy --convert-folders"',
    'FAILED_PRECONDITION',
  ),
  FOLDER_NOT_CONVERTIBLE: row('cannot convert {path} to a volume: {why}', 'FAILED_PRECONDITION'),
  FOLDER_NO_SPACE: row(
    'a copy of {paths} needs {needed} including a safety margin, and the disk with the volumes has only {free} free',
    'RESOURCE_EXHAUSTED',
  ),
  FOLDER_IN_USE: row('{writers} writes to {path}. Stop it, and deploy again', 'FAILED_PRECONDITION'),
  FOLDER_PAUSE_BROKEN: row('a service did not stop, or was started again, while its folders were copied', 'ABORTED'),
  PROJECT_FOLDER_IN_VOLUME: row(
    '"x-folder" would turn {path} into the new volume {volume}, and hide what tasks have written there. That data is in {holder}, with the rest of {parent}. Name {parent} in "x-folder" instead, or first fill the new volume with "swarm volume cp"',
    'FAILED_PRECONDITION',
  ),
  FILESET_DAMAGED: row('the project files are damaged: {why}', 'INVALID_ARGUMENT'),
  FILESET_MISSING: row(
    'no manager has these project files of the stack {stack}, for example after a restore of the managers. Deploy the stack from its folder',
    'NOT_FOUND',
  ),
  FILESET_NO_ROOM: row(
    'a manager has no room for the project files. Free some space on its disk',
    'RESOURCE_EXHAUSTED',
  ),
  FILESET_NOT_REPLICATED: row('too few managers received the project files: {detail}', 'UNAVAILABLE', true),
  FILESET_UNREACHABLE: row('cannot get the project files from a manager: {detail}', 'UNAVAILABLE', true),
  PROJECT_MOUNT_FAILED: row('cannot provide {path} of the project: {why}', 'FAILED_PRECONDITION'),
} as const;
