/** Describes to users the data that a service would leave behind. No text ends with a period. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatHumanDuration } from '../../lib/human.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { ServiceSpec } from '../../proto/types.js';
import { isHostFolder, isStatePath } from '../directories/directory.js';
import { formatLocation, type TrackedMount } from '../directories/write-records.js';
import { STACK_LABEL } from '../labels.js';
import { getNodeName } from '../node/name.js';
import { findFolderMount } from '../project/mounts.js';
import { formatSetting } from '../service/label-settings.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { hasLocalData } from '../warnings/volume-context.js';
import type { LackedData } from './admit.js';
import type { LeftData } from './left-data.js';
import { hasChanged, isOpen, type DataUse, type DataView } from './use.js';

/** Without `now`, times are absolute, so that the text can be stored. */
export interface TextContext {
  view: { nodes: Omit<DataView['nodes'], 'byWriter'>; volumes: DataView['volumes'] };
  now?: Millis;
}

export function describeLeftData(context: TextContext, finding: LeftData): string {
  const { spec, left } = finding;
  if ('older' in finding) return describeOlderData(context, { ...finding, service: spec.name, newer: left });
  const owner = left.owner === spec.name ? '' : ` of ${left.owner}`;
  const place = `the ${formatLocation(left)}${owner} on ${formatShortList(listDataNodes(context, left)) || 'a removed node'}`;
  if (finding.kind === 'unmounted')
    return `${spec.name}: it would run without its data at ${left.target}, which stays in ${place}`;
  if (finding.kind === 'retargeted')
    return `${spec.name}: ${place} moves from ${left.target} to ${finding.mount.target}. If the program still uses ${left.target}, it starts without that data`;
  const added = `${spec.name}: its new ${formatLocation(finding.mount)} at ${finding.mount.target}`;
  if (finding.kind === 'covered')
    return `${added} hides the files that it has written to that folder. They stay in ${place}`;
  if (finding.kind === 'foreign') return `${added} has data that it has not written. The data stays in ${place}`;
  if (finding.kind === 'other_stack')
    return `${added} has been used by ${finding.user.owner} of stack ${finding.user.stack}. Its own data stays in ${place}`;
  return `${added} starts empty, unless you have filled it. The data stays in ${place}`;
}

/** Returns the description, followed by the ways on that need no consent. */
export function explainLeftData(context: TextContext, finding: LeftData): string {
  const { kind, spec, left } = finding;
  const mayBeCache = ['empty', 'covered', 'older'].includes(kind) && left.database === '' && !left.is_project_folder;
  return [
    describeLeftData(context, finding),
    ...(kind === 'empty' ? adviseOnRenamedVolume(spec, finding.mount, left, listDataNodes(context, left)) : []),
    ...(kind === 'older' ? adviseOnProjectVolume(finding.older, left) : []),
    ...(mayBeCache && kind !== 'unmounted' && !isStatePath(finding.mount.target)
      ? [`If these files are only a cache, add ${formatSetting('x-cache-volumes', [finding.mount.target])}`]
      : []),
  ].join('. ');
}

/** Says why the tasks of a service wait, and how a user ends that. `flags` are the consent to go on without the data. */
export function describeLackedData(
  context: TextContext,
  lacked: LackedData,
  { name, labels }: ServiceSpec,
  flags: string,
): string {
  const { newer, mount } = lacked;
  const stack = labels[STACK_LABEL];
  const keepAdvice =
    stack === undefined
      ? `mount the ${formatLocation(newer)} ${mount?.target === newer.target ? 'in its place' : `at ${newer.target}`}`
      : `deploy the current file of stack ${stack} again`;
  const acceptAdvice = `use "swarm service update ${flags} ${shellQuote(name)}"`;
  return `${describeOlderData(context, lacked)}. To go on with the newer data, ${keepAdvice}. To go on without it, ${acceptAdvice}`;
}

/** Names both directories and their ages. */
export function describeOlderData(context: TextContext, { service, mount, older, newer }: LackedData): string {
  const later = `${newer.service === service ? 'it' : newer.service} has since used the ${describeUse(context, newer)}`;
  if (!mount) return `${service} would get older data: ${later} at ${newer.target}, a mount that it would lack`;
  const from = older
    ? describeUse(context, { ...older, ...mount })
    : `${formatLocation(mount)} (not written since the switch)`;
  return `${service} would get older data from the ${from}, though ${later}`;
}

const describeUse = (context: TextContext, use: DataUse): string =>
  `${formatLocation(use)} on ${listDataNodes(context, use)[0] ?? use.node_name} (${describeAge(context, use)})`;

function describeAge({ view, now }: TextContext, use: DataUse): string {
  const status = view.nodes.get(use.node_id)?.status;
  if (isOpen(use) && status?.state === 'ready') return 'in use now';
  const time = (isOpen(use) && status?.down_since) || (hasChanged(use) && use.last_write);
  if (!time && isOpen(use)) return 'perhaps written';
  // Writes are recorded for each node, so those before a move or a restore belong to another use.
  const wasFilled = [...view.volumes.byName(use.volume)].some(({ generation }) => generation > 1);
  if (!time) return wasFilled ? 'not written since its last move or restore' : 'not written by a task';
  if (now === undefined) return `last written at ${time.replace(/\.\d+/, '')}`;
  return `last written ${formatHumanDuration(now - parseTime(time)).toLowerCase()} ago`;
}

/** A volume may have moved since its last use. The list is empty if the nodes were removed. */
function listDataNodes({ view }: TextContext, use: DataUse): string[] {
  const volumes = [...view.volumes.byName(use.volume)].filter(hasLocalData);
  const ids = new Set((volumes.length > 0 ? volumes : [use]).map(({ node_id }) => node_id));
  return [...ids]
    .sort((a, b) => Number(b === use.node_id) - Number(a === use.node_id))
    .flatMap((id) => view.nodes.get(id) ?? [])
    .map(getNodeName);
}

/** The user cannot keep a folder with newer data by editing the stack file, because a deploy prefers the volume. */
function adviseOnProjectVolume(older: DataUse | undefined, newer: DataUse): string[] {
  if (!older?.is_project_folder || !isHostFolder(newer)) return [];
  const ref = shellQuote(`${older.node_name}:${older.volume}`);
  return [
    `Each has writes that the other lacks. To stay with the folder, save the volume with "swarm volume cp ${ref} FILE.tar", and delete its data with "swarm volume rm --force ${ref}"`,
  ];
}

function adviseOnRenamedVolume(spec: ServiceSpec, mount: TrackedMount, left: DataUse, nodes: string[]): string[] {
  const isRename = mount.target === left.target && mount.volume !== left.volume && mount.path === left.path;
  const isLocal = !isHostFolder(left) && left.device === '';
  if (!isRename || !isLocal || !listLocalVolumes(spec.task_template).includes(mount.source)) return [];
  const refs = [left, mount].map(({ volume }) => shellQuote(`${nodes[0]}:${volume}`));
  const copyAdvice = `Or copy it before this change, while the service is stopped: "swarm volume cp ${refs.join(' ')}"`;
  return [
    `To keep using it, ${formatKeepAdvice(spec, mount, left.volume)}`,
    ...(nodes.length === 1 ? [copyAdvice] : []),
  ];
}

/**
 * Says how the mount can get the volume `name`. With the stack's own name in it, the advice would lead each other stack
 * of that file to this volume. The default is for Docker's client, which does not set the variable.
 */
export function formatKeepAdvice(
  spec: ServiceSpec,
  { source, target }: Pick<TrackedMount, 'source' | 'target'>,
  name: string,
): string {
  const stack = spec.labels[STACK_LABEL];
  if (stack === undefined) return `use "--mount-add ${shellQuote(`source=${name},target=${target}`)}"`;
  const nameInFile = name.startsWith(`${stack}_`)
    ? `\${COMPOSE_PROJECT_NAME:-${stack}}${name.slice(stack.length)}`
    : name;
  const folder = findFolderMount(spec, source);
  if (!folder) return `give the volume "name: ${nameInFile}" in the stack file`;
  return `declare a top-level volume with "x-folder: ${folder.path}" and "name: ${nameInFile}"`;
}
