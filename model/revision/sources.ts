/**
 * The "sources" of a deploy: the stack files that it read, and where its variables came from (env files, the shell, or
 * values stored in the cluster). Each deploy is stored as a revision, with its sources. A deploy from different sources
 * often means that the user is deploying to the wrong stack. Pure.
 */
import { limits } from '../../lib/limits.js';
import type { DeployFindings } from '../../proto/gen/swarm/v1/DeployFindings.js';
import type { DeploySources } from '../../proto/gen/swarm/v1/DeploySources.js';
import type { StackRevision } from '../../proto/types.js';

/**
 * Returns the sources of `revision`. A rollback inherits them from the revision that it returns to, whose number is in
 * `restores`. Any other revision without sources inherits them from the previous revision.
 */
export function findDeploySources(history: readonly StackRevision[], revision = history.at(-1)): DeploySources | null {
  if (!revision || revision.sources) return revision?.sources ?? null;
  const earlier = history.filter(({ number }) => number < revision.number);
  const origin =
    revision.cause === 'rolled_back' ? earlier.find(({ number }) => number === revision.restores) : earlier.at(-1);
  return origin ? findDeploySources(earlier, origin) : null;
}

/** The source name of variables that are stored in the cluster. */
export const STORED_VARIABLES_SOURCE = 'the cluster';
export const SHELL_SOURCE = 'shell';

export const NO_FINDINGS: DeployFindings = {
  unset_variables: [],
  changed_variables: [],
  unread_files: [],
  replaced_edit: '',
  changed_services: [],
  reread_values: [],
  earlier_backups: '',
  build_variables: [],
};

/** Leaves out the findings, and what exceeds the limit. */
export function toStorableSources(sources: DeploySources | null): DeploySources | null {
  if (!sources) return null;
  const storable = { ...sources, findings: null };
  const fits = (candidate: DeploySources): boolean =>
    Buffer.byteLength(JSON.stringify(candidate)) <= limits.deploy_sources_bytes_max;
  return [storable, { ...storable, built_images: [] }].find(fits) ?? null;
}

export const describeVariableSources = ({ variables }: DeploySources): string =>
  variables.length > 0 ? `variables from ${variables.join(', ')}` : 'no variables';
export const describeSourceFiles = ({ files }: DeploySources): string => files.join(', ');

/**
 * Returns the files of the last deploy that had the service, or undefined if the history does not tell. A rollback or a
 * change of stored variables has a step for every service, but only repeats the files of an earlier revision.
 */
export function findServiceFiles(history: readonly StackRevision[], service: string): string[] | undefined {
  const repeatsFiles = ({ sources }: StackRevision, index: number): boolean =>
    Boolean(sources?.definition_id) &&
    history.slice(0, index).some((earlier) => earlier.sources?.definition_id === sources?.definition_id);
  return history.findLast(
    (revision, index) =>
      !repeatsFiles(revision, index) && revision.steps.some((step) => step.service === service && !step.removes),
  )?.sources?.files;
}
