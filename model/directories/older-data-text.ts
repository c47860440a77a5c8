/** Describes older data to users. No text ends with a period. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatHumanDuration } from '../../lib/human.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatSetting } from '../service/label-settings.js';
import { isHostFolder, isStatePath } from './directory.js';
import type { NodeWriteRecord, OlderDataMount } from './older-data.js';
import { formatLocation, isWritten } from './write-records.js';

/** Names both directories and their ages. Without `now`, the times are absolute, so the text can be stored. */
export function describeOlderData(olderData: OlderDataMount, now?: Millis): string {
  const { service, mount, older, newer, isLostMount } = olderData;
  const from = older
    ? describeUse({ ...older, ...mount }, now)
    : `${formatLocation(mount)} (not written since the switch)`;
  const writer = newer.service === service ? 'it' : newer.service;
  const lack = isLostMount ? ` at ${newer.target}, a mount that it would lack` : '';
  return `${service} would get older data from the ${from}, though ${writer} has since used the ${describeUse(newer, now)}${lack}`;
}

function describeUse(record: NodeWriteRecord, now: Millis | undefined): string {
  return `${formatLocation(record)}${record.node === '' ? '' : ` on ${record.node}`} (${describeAge(record, now)})`;
}

function describeAge(record: NodeWriteRecord, now: Millis | undefined): string {
  if (record.in_use) return 'in use now';
  if (!isWritten(record)) return 'never written';
  if (now === undefined) return `last written at ${record.last_write.replace(/\.\d+/, '')}`;
  return `last written ${formatHumanDuration(now - parseTime(record.last_write)).toLowerCase()} ago`;
}

/** Returns the description, followed by the ways on that need no consent. */
export const explainOlderData = (olderData: OlderDataMount, now: Millis): string =>
  [describeOlderData(olderData, now), ...adviseOnProjectVolume(olderData), ...adviseOnCache(olderData)].join('. ');

/** The user cannot keep a folder with newer data by editing the stack file, because a deploy prefers the volume. */
function adviseOnProjectVolume({ older, newer }: OlderDataMount): string[] {
  if (!older?.is_project_folder || !isHostFolder(newer) || older.node === '') return [];
  const ref = shellQuote(`${older.node}:${older.volume}`);
  return [
    `Each has writes that the other lacks. To stay with the folder, save the volume with "swarm volume cp ${ref} FILE.tar", and delete its data with "swarm volume rm --force ${ref}"`,
  ];
}

const adviseOnCache = ({ mount, newer, isData, isLostMount }: OlderDataMount): string[] =>
  isData && !isLostMount && newer.database === '' && !newer.is_project_folder ? adviseOnCacheTarget(mount.target) : [];

export const adviseOnCacheTarget = (target: string): string[] =>
  isStatePath(target) ? [] : [`If these files are only a cache, add ${formatSetting('x-cache-volumes', [target])}`];
