import { defineError } from './row.js';

/**
 * Errors about project files: the local files and folders that a stack mounts, and that a deploy uploads to the
 * cluster. The "project" is the user's folder with the stack file. "x-folder" in a stack file turns a mounted folder
 * into a volume.
 */
export const projectFileErrors = {
  PROJECT_FILES_TOO_LARGE: defineError(
    '{path} has more than {limit}, which is the most that a deploy sends for one mount. List what the tasks do not need in .swarmignore. Put code into an image ("build"), and data into a volume ("swarm volume cp")',
    'RESOURCE_EXHAUSTED',
  ),
  PROJECT_FILES_PILED_UP: defineError(
    '{path} is too large, including the ignored files retained from earlier deploys. To delete those missing from this checkout, list their folder in .swarmignore with "!", as in "!/public/build"',
    'RESOURCE_EXHAUSTED',
  ),
  PROJECT_LINK_LEAVES: defineError(
    '{path} resolves through a symbolic link to {target}, outside the project. Copy the files into the project, or use that path directly',
    'INVALID_ARGUMENT',
  ),
  PROJECT_FILE_CHANGED: defineError('{path} has changed during the deploy. Deploy again', 'ABORTED'),
  PROJECT_FOLDER_ON_HOST: defineError(
    '"x-folder" makes {path} the volume {volume}, but its data is in {source} on {node}. To copy it, run "swarm stack deploy --convert-folders"',
    'FAILED_PRECONDITION',
  ),
  FOLDER_NOT_CONVERTIBLE: defineError('cannot convert {path} to a volume: {why}', 'FAILED_PRECONDITION'),
  FOLDER_NO_SPACE: defineError(
    'a copy of {paths} needs {needed}, and the disk with the volumes can spare only {spare}',
    'RESOURCE_EXHAUSTED',
  ),
  HOST_FOLDER_UNUSABLE: defineError('cannot use {path} for this: {why}', 'FAILED_PRECONDITION'),
  FOLDER_IN_USE: defineError('{writers} writes to {path}. Stop it, and deploy again', 'FAILED_PRECONDITION'),
  FOLDER_PAUSE_BROKEN: defineError(
    'a service did not stop, or was started again, while its folders were copied',
    'ABORTED',
  ),
  PROJECT_FOLDER_IN_VOLUME: defineError(
    '"x-folder" would turn {path} into the new volume {volume}, and hide what tasks have written there. That data is in {holder}, with the rest of {parent}. Name {parent} in "x-folder" instead, or first fill the new volume with "swarm volume cp"',
    'FAILED_PRECONDITION',
  ),
  FILESET_DAMAGED: defineError('the project files are damaged: {why}', 'INVALID_ARGUMENT'),
  FILESET_MISSING: defineError(
    'no manager has these project files of the stack {stack}, for example after a restore of the managers. Deploy the stack from its folder',
    'NOT_FOUND',
  ),
  FILESET_NO_ROOM: defineError(
    'a manager has no room for the project files. Free some space on its disk',
    'RESOURCE_EXHAUSTED',
  ),
  FILESET_NOT_REPLICATED: defineError('too few managers received the project files: {detail}', 'UNAVAILABLE', {
    retryable: true,
  }),
  FILESET_UNREACHABLE: defineError('cannot get the project files from a manager: {detail}', 'UNAVAILABLE', {
    retryable: true,
  }),
  PROJECT_MOUNT_FAILED: defineError('cannot provide {path} of the project: {why}', 'FAILED_PRECONDITION'),
} as const;
