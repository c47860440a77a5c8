/** Reads an upload together with what the cluster stores for its stack. */
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { selectUploadedMounts } from '../../../model/project/mounted-files.js';
import type { VariableList } from '../../../proto/gen/swarm/v1/VariableList.js';
import { fetchDeployedEntries } from '../../../client/stack/edited-mounts.js';
import { fetchEnvFileDialect } from '../../../client/stack/env-file-dialect.js';
import { fetchStoredFiles, type StoredStackFiles } from '../../../client/stack/stored-files.js';
import { fetchStoredVariables } from '../../../client/stack/variables.js';
import { listDeployedMounts } from '../../../stackfiles/project-files/layout.js';
import { fetchDeployedStack } from '../../../stackfiles/project-files/resolve.js';
import { NO_VARIABLES } from '../../../stackfiles/variables/stored.js';
import type { StackUpload } from '../../protocol/deploy.js';
import type { WebUiCallContext } from '../context.js';
import { compareUpload, toEditableStack, type UploadEdit } from './edit.js';
import type { UploadReadResult, ValidUpload } from './read-upload.js';
import { readUploadIsolated } from './reader.js';
import type { DeployedEntries } from './uploaded-mounts.js';

interface ReadOptions {
  /** The managers unpack the mounts for them, which is too slow for a check after each keystroke. */
  withMountedFiles: boolean;
}

export interface ReadStack extends UploadReadResult {
  stored: VariableList;
  /** Empty if the upload sends no mount whole. */
  deployed: DeployedEntries;
  /** For an edit: the stack's present files, which may be newer than those that the user has opened. */
  storedFiles?: StoredStackFiles;
}

export const readStack = (upload: StackUpload, context: WebUiCallContext, options: ReadOptions): Promise<ReadStack> =>
  upload.base === undefined ? readNewFiles(upload, context, options) : readEdit(upload, context, options);

export interface ValidStack extends ReadStack {
  ready: ValidUpload;
  edited: UploadEdit;
}

/** Throws STACK_FILE_INVALID with the first error. */
export async function readValidStack(upload: StackUpload, context: WebUiCallContext): Promise<ValidStack> {
  const result = await readStack(upload, context, { withMountedFiles: true });
  const { checked, ready, storedFiles } = result;
  const { remarks, nameProblem, used, mounts } = checked;
  if (!ready)
    throw new SwarmError(
      'STACK_FILE_INVALID',
      remarks.find(({ severity }) => severity === 'error')?.text ?? nameProblem,
    );
  return {
    ...result,
    ready,
    edited: compareUpload(storedFiles, upload, { ...ready, used, mounts }, context.user.name),
  };
}

/** Returns the name that the stack's stored files declare. It differs from the stack's if a deploy has overridden it. */
export async function fetchDeclaredName(context: WebUiCallContext, stack: string): Promise<string | undefined> {
  const options = { withMountedFiles: false };
  const storedFiles = await fetchStoredFiles(context, stack, options);
  return storedFiles && (await readEdit(toEditableStack(storedFiles, []).upload, context, options)).declaredName;
}

async function fetchDeployed(context: WebUiCallContext, stack: string, isNeeded: boolean): Promise<DeployedEntries> {
  if (!isNeeded) return new Map();
  const mounts = selectUploadedMounts(listDeployedMounts(await fetchDeployedStack(context, stack)));
  return fetchDeployedEntries(context, stack, mounts);
}

/**
 * Reads the files twice if the stack has stored variables, project files or Docker's dialect of env files, since its
 * name may be known only after the first read.
 */
async function readNewFiles(upload: StackUpload, context: WebUiCallContext, options: ReadOptions): Promise<ReadStack> {
  const { clock, call } = context;
  const firstResult = await readUploadIsolated({ ...upload, envFileDialect: 'compose' }, clock, call.signal);
  const { name, mounts } = firstResult.checked;
  if (name === '') return { ...firstResult, stored: NO_VARIABLES, deployed: new Map() };
  const [stored, envFileDialect, deployed] = await Promise.all([
    fetchStoredVariables(context, name),
    fetchEnvFileDialect(context, name),
    fetchDeployed(context, name, options.withMountedFiles && mounts.length > 0),
  ]);
  const isLikeNew = stored.variables.length === 0 && envFileDialect === 'compose' && deployed.size === 0;
  const result = isLikeNew
    ? firstResult
    : await readUploadIsolated({ ...upload, name, stored, envFileDialect, deployed }, clock, call.signal);
  return { ...result, stored, deployed };
}

async function readEdit(upload: StackUpload, context: WebUiCallContext, options: ReadOptions): Promise<ReadStack> {
  const { name: stack } = upload;
  const [storedFiles, stored, envFileDialect, deployed] = await Promise.all([
    fetchStoredFiles(context, stack, options),
    fetchStoredVariables(context, stack),
    fetchEnvFileDialect(context, stack),
    fetchDeployed(context, stack, options.withMountedFiles && Boolean(upload.isCheckout ?? upload.folders?.length)),
  ]);
  if (!storedFiles) throw swarmError('CHECKOUT_NEEDED', { stack, why: 'its files are no longer stored' });
  const result = await readUploadIsolated(
    { ...upload, stored, envFileDialect, deployed, original: storedFiles.definition.files },
    context.clock,
    context.call.signal,
  );
  return { ...result, stored, deployed, storedFiles };
}
