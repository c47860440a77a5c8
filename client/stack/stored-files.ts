/** Fetches the files that the managers have stored with a stack's revisions. */
import type { ClusterAccess } from '../../model/cluster-access.js';
import { toStackContent, type StackContent } from '../../model/stack/edit.js';
import type { MountedFile } from '../../proto/gen/swarm/v1/MountedFile.js';
import type { StackEdit } from '../../proto/gen/swarm/v1/StackEdit.js';
import type { StackDefinition } from '../../proto/types.js';
import { listOwnVariables } from '../../stackfiles/capture.js';

export interface StoredStackFiles {
  definition: StackDefinition;
  mountedFiles: MountedFile[];
  /** The mounted files and folders that are not among `mountedFiles`. */
  omittedMounts: string[];
  /** All files, and the variables that none of them gives. */
  content: StackContent;
  /** How the files differ from the last deploy of a checkout. Null if that is not known. */
  edit: StackEdit | null;
}

const NO_EDIT: StackEdit = { originals: [], variables: [], author: '' };

/** Returns undefined if the files are not stored. `revision` 0 is the stack's present version. */
export async function fetchStoredFiles(
  { cluster, call }: ClusterAccess<'getStackDefinition'>,
  stack: string,
  { revision = 0, withMountedFiles = true } = {},
): Promise<StoredStackFiles | undefined> {
  const response = await cluster.getStackDefinition({ stack, revision, with_mounted_files: withMountedFiles }, call);
  const definition = response.definition as StackDefinition | null;
  if (!definition) return undefined;
  const { files } = definition;
  return {
    definition,
    mountedFiles: response.mounted_files,
    omittedMounts: response.omitted_mounts,
    content: toStackContent({ ...files, variables: listOwnVariables(files) }, response.mounted_files),
    edit: response.is_from_checkout ? NO_EDIT : files.edit,
  };
}
