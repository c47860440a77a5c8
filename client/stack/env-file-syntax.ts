/** Finds where the dialect of env files gives a stack other values than its user or its databases expect. */
import { ignoreSwarmError } from '../../lib/errors.js';
import { formatShortList } from '../../lib/short-list.js';
import { STACK_LABEL } from '../../model/labels.js';
import { listLocalVolumes } from '../../model/service/local-volumes.js';
import { fillPlaceholders } from '../../model/variables/placeholders.js';
import type { Warning } from '../../model/warnings/warning.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { Service, ServiceSpec, StackRevision } from '../../proto/types.js';
import type { StackSpecs } from '../../stackfiles/stack-specs.js';
import { listLiteralEnvFileWarnings } from '../../stackfiles/variables/env-file.js';
import type { DeployContext } from '../context.js';

type Context = DeployContext<'findComposeProjects'>;

interface PlannedStack {
  stack: string;
  wanted: StackSpecs;
  /** Of the whole cluster. */
  services: readonly Service[];
  history: readonly StackRevision[];
}

const usesDockerDialect = ({ services }: StackSpecs): boolean =>
  services.every((spec) => makeServiceSpec(spec).env_file_dialect === 'docker_stack');

export const listEnvFileWarnings = (stack: string, wanted: StackSpecs): Warning[] =>
  wanted.ambiguousEnvFiles && usesDockerDialect(wanted)
    ? listLiteralEnvFileWarnings(wanted.ambiguousEnvFiles, `stack ${stack} reads env files as Docker does`)
    : [];

/** Describes the values that another dialect would give differently, where data or a running service may rely on that. */
export async function describeRereadValues(context: Context, planned: PlannedStack): Promise<string[]> {
  const { stack, wanted, services, history } = planned;
  if (usesDockerDialect(wanted)) return [];
  const files = wanted.ambiguousEnvFiles ?? new Map<string, Set<string>>();
  const specs = wanted.services.map((spec) => makeServiceSpec(spec));
  const stored = services.map(({ spec }) => spec).filter(({ labels }) => labels[STACK_LABEL] === stack);
  if (stored.length > 0) return specs.flatMap((spec) => describeInlinedValues(spec, stored));
  const volumes = files.size > 0 && history.length === 0 ? await findEarlierVolumes(context, specs) : [];
  if (volumes.length === 0) return [];
  return [...files].map(
    ([file, names]) =>
      `${file} gives other values than in Docker Swarm and older stacks for ${formatShortList([...names].sort())}, ` +
      `and there is data from before this stack in ${formatShortList(volumes)}. A database keeps its first password. ` +
      `To keep quotes, "$" and "#" in the values, list the file in env_file as "- path: FILE", with "format: raw" below that`,
  );
}

/** Returns the stack's volumes that nodes have already, except those of Compose, which has read the files alike. */
async function findEarlierVolumes({ cluster, call }: Context, specs: readonly ServiceSpec[]): Promise<string[]> {
  const volumes = [...new Set(specs.flatMap(({ task_template }) => listLocalVolumes(task_template)))];
  if (volumes.length === 0) return [];
  // A SwarmError means that the caller's role may not ask.
  const found = await cluster.findComposeProjects({ volumes, is_quick: true }, call).catch(ignoreSwarmError);
  const ofCompose = found?.projects.flatMap((project) => project.volumes.map(({ name }) => name)) ?? [];
  return found?.existing_volumes.filter((name) => !ofCompose.includes(name)) ?? [];
}

/** Matches a variable whose value has quotes, a reference or a comment that Compose would have resolved. */
const UNRESOLVED_ENTRY = /^[^=]*=(["'].*["']\s*$|\$[A-Z_]|.*(\$\{|\s#))/s;

/** The output of `stack config` repeats the values of env files under `environment`, in Docker's dialect. */
function describeInlinedValues(spec: ServiceSpec, stored: readonly ServiceSpec[]): string[] {
  const before = stored.find(({ name }) => name === spec.name);
  if (before?.env_file_dialect !== 'compose') return [];
  const toName = (entry: string): string => entry.split('=', 1)[0] ?? '';
  const { env: oldEntries } = before.task_template.container_spec;
  const names = spec.task_template.container_spec.env
    .filter((entry) => UNRESOLVED_ENTRY.test(fillPlaceholders(entry, () => 'value')) && !oldEntries.includes(entry))
    .map(toName)
    .filter((name) => oldEntries.some((entry) => toName(entry) === name));
  if (names.length === 0) return [];
  return [
    `${spec.name}: quotes, "$" or "#" become part of the value of ${formatShortList(names)}. ` +
      `If this file is the output of "swarm stack config", deploy the original files instead`,
  ];
}
