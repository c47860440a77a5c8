/** Adds to the sources of a deploy what its plan shows, so that the managers can ask about it. */
import { findDeploySources } from '../../model/revision/sources.js';
import { COMMIT_VARIABLE } from '../../model/variables/names.js';
import type { BuiltImageRecord } from '../../proto/gen/swarm/v1/BuiltImageRecord.js';
import type { DeploySources } from '../../proto/gen/swarm/v1/DeploySources.js';
import type { VariableFinding } from '../../proto/gen/swarm/v1/VariableFinding.js';
import type { Service, StackRevision } from '../../proto/types.js';
import { listCapturedValues } from '../../stackfiles/capture.js';
import { findLostValues } from '../../stackfiles/plan/lost-values.js';
import { hasChanges } from '../../stackfiles/plan/operations.js';
import {
  findAffectedBuilds,
  findChangedVariables,
  findUnsetVariables,
} from '../../stackfiles/plan/variable-findings.js';
import type { StackSpecs } from '../../stackfiles/stack-specs.js';
import type { VariableMention } from '../../stackfiles/variables/uses.js';
import type { DeployContext } from '../context.js';
import { describeRereadValues } from './env-file-syntax.js';
import { describeReplacedEdit, type PlannedFiles } from './replaced-edit.js';
import { fetchStoredFiles } from './stored-files.js';
import { fetchStoredVariables } from './variables.js';

interface PlannedSources extends PlannedFiles {
  sources: DeploySources;
  wanted: StackSpecs;
  mentions: readonly VariableMention[];
  /** Of the whole cluster. */
  services: readonly Service[];
  history: readonly StackRevision[];
  /** The files are the stored ones, which a user has edited with all their variables in view. */
  isEdit: boolean;
  /** As in `DeployFindings`. */
  earlierBackups: string;
}

export async function withFindings(context: DeployContext, planned: PlannedSources): Promise<DeploySources> {
  const { plan, sources, mentions, history, isEdit } = planned;
  const unset = findUnsetVariables(plan, mentions);
  const changedServices = plan.operations.flatMap((operation) =>
    operation.kind === 'service' && operation.action !== 'unchanged' && !operation.isRetry ? operation.name : [],
  );
  const isCompared = hasChanges(plan) && !isEdit;
  const [changed, replacedEdit, rereadValues] = await Promise.all([
    isCompared ? fetchChangedVariables(context, planned) : [],
    isCompared ? describeReplacedEdit(context, history, planned, { onlyIfRecorded: sources.is_from_web_ui }) : '',
    describeRereadValues(context, { ...planned, stack: plan.stack }),
  ]);
  const buildVariables = findAffectedBuilds(plan, sources.findings?.build_variables ?? []);
  const last = findDeploySources(history);
  return {
    ...sources,
    built_images: listBuiltImages(planned, last),
    build_variables: [...new Set([...(last?.build_variables ?? []), ...buildVariables.map(({ name }) => name)])].sort(),
    unset_variables: unset.map(({ name }) => name).sort(),
    findings: {
      unset_variables: unset.filter(({ services }) => services.length > 0),
      changed_variables: changed,
      unread_files: sources.findings?.unread_files ?? [],
      replaced_edit: replacedEdit ?? '',
      changed_services: changedServices,
      reread_values: rereadValues,
      earlier_backups: planned.earlierBackups,
      build_variables: buildVariables,
    },
  };
}

/** A deploy that builds nothing, or only some services, keeps what is known about the other images. */
function listBuiltImages({ sources, services }: PlannedSources, last: DeploySources | null): BuiltImageRecord[] {
  const running = new Set(services.map(({ spec }) => spec.task_template.container_spec.image));
  const kept = (last?.built_images ?? []).filter(({ name }) => running.has(name));
  const byName = new Map([...kept, ...sources.built_images].map((record) => [record.name, record]));
  return [...byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

async function fetchChangedVariables(
  context: DeployContext,
  { plan, sources, wanted, mentions, history, stackFiles }: PlannedSources,
): Promise<VariableFinding[]> {
  const absentBefore = findDeploySources(history)?.absent ?? [];
  const ofOptionalFiles = findLostValues(plan, wanted, absentBefore).flatMap(({ doubtful }) =>
    doubtful ? { name: doubtful.name, services: [doubtful.service], use: 'other' as const, is_missing: true } : [],
  );
  if (mentions.length === 0) return ofOptionalFiles;
  const [storedFiles, { variables }] = await Promise.all([
    fetchStoredFiles(context, plan.stack, { withMountedFiles: false }),
    fetchStoredVariables(context, plan.stack),
  ]);
  const values = storedFiles &&
    stackFiles && { before: listCapturedValues(storedFiles.definition.files), after: listCapturedValues(stackFiles) };
  const chosen = new Set([
    ...variables.map(({ name }) => name),
    ...(plan.setVariables ?? []),
    ...sources.shell_variables,
    ...(sources.absent.includes(COMMIT_VARIABLE) ? [] : [COMMIT_VARIABLE]),
  ]);
  return [
    ...findChangedVariables(plan, mentions, { values, absent: sources.absent, absentBefore, chosen }),
    ...ofOptionalFiles,
  ];
}
