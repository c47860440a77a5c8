/**
 * Stores the files of deploys, as objects of the kind `StackDefinition`. A revision's `sources` name its definition, so
 * a rollback or a change of variables inherits the files together with the other sources. Pure.
 */
import { limits } from '../../../lib/limits.js';
import { selectUploadedMounts, type UploadedMount } from '../../../model/project/mounted-files.js';
import { withFolderVersions } from '../../../model/project/mounts.js';
import { findDeploySources, toStorableSources } from '../../../model/revision/sources.js';
import { listRevisionsSinceRemoval } from '../../../model/revision/stack-history.js';
import { measureRevision } from '../../../model/revision/stack-size.js';
import { fitsStackFilesLimit, measureStackFiles } from '../../../model/stack/definition.js';
import { listLostEdits, toStackContent } from '../../../model/stack/edit.js';
import { splitVariableName } from '../../../model/variables/names.js';
import { redactEnvFile } from '../../../model/variables/sealed-lines.js';
import type { DeploySources } from '../../../proto/gen/swarm/v1/DeploySources.js';
import type { DeployStackRequest } from '../../../proto/gen/swarm/v1/DeployStackRequest.js';
import type { StackDefinitionInput } from '../../../proto/gen/swarm/v1/StackDefinition.js';
import type { StackFiles } from '../../../proto/gen/swarm/v1/StackFiles.js';
import { getCodec } from '../../../proto/messages.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { BackupSet, StackDefinition, StackRevision } from '../../../proto/types.js';
import { listDesiredFolderVersions } from '../../rules/objects/folder-versions.js';
import { readStackVariables, toVariableValue } from '../../rules/objects/variables.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { writeRevision } from './revision.js';
import { listStackServices } from './stack.js';

type History = readonly StackRevision[];

/** A removed stack has none: its files would deploy without the secrets and project files that they rely on. */
function findCurrentDefinition(view: StoreView, stack: string): StackDefinition | undefined {
  if (listStackServices(view, stack).length === 0) return undefined;
  const history = listRevisionsSinceRemoval(view.stackRevisions.byStack(stack));
  return view.stackDefinitions.get(findDeploySources(history)?.definition_id ?? '');
}

export interface RevisionFiles {
  definition: StackDefinition;
  isFromCheckout: boolean;
  mounts: UploadedMount[];
}

/** `number` 0 is the stack's present version. Returns undefined if the revision or its files are not stored. */
export function findRevisionFiles(view: StoreView, stack: string, number: number): RevisionFiles | undefined {
  const history = view.stackRevisions.byStack(stack);
  const revision = history.find((candidate) => candidate.number === number);
  if (number > 0 && !revision) return undefined;
  const sources = findDeploySources(history, revision);
  const definition = revision
    ? view.stackDefinitions.get(sources?.definition_id ?? '')
    : findCurrentDefinition(view, stack);
  if (!definition) return undefined;
  // Newest first, since services that a deploy has left out still refer to older files.
  const specs =
    revision?.services ??
    listStackServices(view, stack)
      .toSorted((a, b) => b.spec_version.index - a.spec_version.index)
      .map(({ spec }) => spec);
  const folders = revision?.folders ?? listDesiredFolderVersions(view, stack);
  return {
    definition: { ...definition, files: withoutStoredValues(view, stack, definition.files) },
    isFromCheckout: !sources?.is_from_web_ui,
    mounts: selectUploadedMounts(
      specs.flatMap((spec) => withFolderVersions(spec, folders).task_template.container_spec.project_mounts),
    ),
  };
}

/** Leaves out the values, lines and env files that stored variables have replaced since, as those may be sealed. */
function withoutStoredValues(view: StoreView, stack: string, { edit, ...stackFiles }: StackFiles): StackFiles {
  const { values: stored, importedFiles: imported } = readStackVariables(view, stack);
  const sealed = [...stored].flatMap(([name, secret]) =>
    toVariableValue(secret).isPlain ? [] : splitVariableName(name),
  );
  const redact = <File extends { path: string; data: Buffer }>(files: readonly File[]): File[] =>
    files
      .filter(({ path }) => !imported.includes(path))
      .map((file) => {
        const keys = sealed.flatMap(({ file: path, key }) => (path === file.path ? key : []));
        return { ...file, data: redactEnvFile(file.data, keys) };
      });
  return {
    ...stackFiles,
    files: redact(stackFiles.files),
    variables: Object.fromEntries(Object.entries(stackFiles.variables).filter(([name]) => !stored.has(name))),
    env_files: stackFiles.env_files.filter((path) => !imported.includes(path)),
    edit: edit && { ...edit, originals: redact(edit.originals) },
  };
}

export interface SourcesToStore {
  sources: DeploySources | null;
  /** Set if `sources` name a definition that is not stored yet. */
  newDefinition?: StackDefinition;
}

/** Never takes `definition_id` from the request, which could name the files of another stack. */
export function planSources(
  view: StoreView,
  { stack, id, sources: requested, files }: DeployStackRequest,
  inherited: DeploySources | null,
): SourcesToStore {
  const sources = toStorableSources(requested ? { ...requested, definition_id: '' } : inherited);
  if (!requested || !sources || !files || !fitsStackFilesLimit(files)) return { sources };
  const current = findCurrentDefinition(view, stack);
  if (current && isSameMessage(current.files, files)) return { sources: { ...sources, definition_id: current.id } };
  const newDefinition = getCodec<StackDefinitionInput, StackDefinition>('StackDefinition').canonical({
    id: `${stack}.${id}`,
    version: {},
    stack,
    files,
  });
  return { sources: { ...sources, definition_id: newDefinition.id }, newDefinition };
}

/**
 * Adds the definition to the transaction of its deploy. The files are left out if the revisions leave no room for them,
 * since a deploy must not fail for their sake.
 */
export function withDefinition(changes: StoreChange[], definition: StackDefinition | undefined): StoreChange[] {
  if (!definition) return changes;
  const written = changes.flatMap(({ kind, action, object }) =>
    kind === 'stack_revision' && action !== 'remove' ? object : [],
  );
  const bytes = written.reduce((sum, revision) => sum + measureRevision(revision), measureStackFiles(definition.files));
  if (bytes > 3 * limits.stack_revision_bytes_max) return changes;
  return [{ action: 'create', kind: 'stack_definition', object: definition }, ...changes];
}

/**
 * For a deploy that needs no revision. Its files describe the running version too, so they replace those of the last
 * revision, unless an edit would be lost that way. A stack without a history gets `foundRevision`, the record of its state, to hold them.
 */
export function planDefinitionUpdate(
  view: StoreView,
  history: History,
  foundRevision: StackRevision | undefined,
  { sources, newDefinition }: SourcesToStore,
  request: Pick<DeployStackRequest, 'services' | 'sources'>,
): StoreChange[] {
  const last = listRevisionsSinceRemoval(history).at(-1);
  // A record of services that do not run well would count as a failed deploy.
  const revision = last ?? (foundRevision?.state === 'succeeded' ? foundRevision : undefined);
  const definition = newDefinition ?? view.stackDefinitions.get(sources?.definition_id ?? '');
  if (!revision || !request.sources || !sources || !definition) return [];
  const previous = last && findDeploySources(history);
  // If an edit has added a service, which this deploy leaves running, the edit's files are the only ones that have it.
  const hasAllServices = revision.services.every(({ name }) =>
    request.services.some(({ spec }) => spec?.name === name),
  );
  if (previous?.is_from_web_ui && !sources.is_from_web_ui) {
    const edited = view.stackDefinitions.get(previous.definition_id)?.files;
    const lost = edited?.edit
      ? listLostEdits(edited.edit, toStackContent(edited), toStackContent(definition.files))
      : [];
    if (!hasAllServices || lost.length > 0) return [];
  }
  if (previous && !newDefinition && previous.is_from_web_ui !== sources.is_from_web_ui) return [];
  // Equal services do not prove that two repositories are one project. The names of files must still tell which deploy
  // had the services that this one leaves out.
  const updated =
    previous && !previous.is_from_web_ui
      ? { ...sources, repository: previous.repository, ...(!hasAllServices && { files: previous.files }) }
      : sources;
  if (isSameMessage(previous, updated)) return [];
  return withDefinition([writeRevision(last ? 'update' : 'create', { ...revision, sources: updated })], newDefinition);
}

/** A backup set contains no files, but the history may still have the revision that was backed up. */
export function findRestoredSources(view: StoreView, stack: string, set: BackupSet): DeploySources | null {
  const history = view.stackRevisions.byStack(stack);
  const isOwnSet = set.stack === stack && set.cluster_id === view.cluster()?.id;
  // A purge starts the numbers again, so the time is compared too.
  const backedUp = history.find(({ number, created_at }) => number === set.revision && created_at <= set.time);
  if (isOwnSet && backedUp) return findDeploySources(history, backedUp);
  const last = findDeploySources(history);
  return last && { ...last, definition_id: '', is_from_web_ui: false };
}

export function planUnusedDefinitionRemovals(view: StoreView, stack: string): StoreChange[] {
  const usedIds = new Set(view.stackRevisions.byStack(stack).map(({ sources }) => sources?.definition_id));
  return view.stackDefinitions
    .byStack(stack)
    .filter(({ id }) => !usedIds.has(id))
    .map((object) => ({ action: 'remove', kind: 'stack_definition', object }));
}
