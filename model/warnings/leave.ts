/** Warns about the data that stays on a host when it leaves its swarm. Pure. */
import { shellQuote } from '../../lib/shell-quote.js';
import { BUILT_LABEL } from '../image/built.js';

/** What a host knows about its data without asking the managers. */
export interface HostData {
  /** Names of local volumes with data of services. */
  volumes: readonly string[];
  /** Host paths that are written by tasks which can also run on other nodes. */
  folders: readonly string[];
  /** Names of the other volumes that stacks have created, such as those with only files that a deploy has uploaded. */
  otherVolumes: readonly string[];
  hasBuiltImages: boolean;
}

/** `isLast` means that the host is the only manager, so the swarm ceases to exist. */
export function listLeaveWarnings(
  { volumes, folders, otherVolumes, hasBuiltImages }: HostData,
  { isLast }: { isLast: boolean },
): string[] {
  const [firstVolume, secondVolume] = volumes;
  const useCommand = `swarm volume use ${firstVolume !== undefined && secondVolume === undefined ? shellQuote(firstVolume) : 'VOLUME'} NODE`;
  const consequence = isLast
    ? 'Services of a new swarm find them under the same names'
    : 'Tasks that need this data wait for it, unless their on-loss setting says otherwise. ' +
      `If this host joins again, the swarm finds the data: go on with "${useCommand}" on a manager`;
  return [
    ...(firstVolume === undefined
      ? []
      : [`these volumes with data of services stay on this host: ${volumes.join(', ')}. ${consequence}`]),
    ...(folders.length === 0 || isLast
      ? []
      : [
          `the data in ${folders.join(', ')} stays on this host. Tasks that start on other nodes lack it, unless the nodes share it or you copy it`,
        ]),
    ...(otherVolumes.length === 0
      ? []
      : [
          `these volumes of stacks stay on this host, and may contain project files such as .env: ${otherVolumes.join(', ')}. "docker volume rm" deletes them`,
        ]),
    ...(hasBuiltImages
      ? [
          `the images of "stack deploy --build" stay on this host. To delete them: docker image prune --all --filter label=${BUILT_LABEL}`,
        ]
      : []),
  ];
}

/** `folder` has the host's repositories of the built-in backup target. Their keys are in the managers' state. */
export function describeHeldBackups(folder: string, { isLast }: { isLast: boolean }): string {
  const wayBack = isLast
    ? 'Only a swarm that "swarm manager restore" has brought back can read them'
    : 'They may be the last of a lost host, and the swarm finds them if this host joins again';
  return (
    `the default backups in ${folder} stay on this host. ${wayBack}. ` +
    `No other swarm reads or deletes them. To delete them: rm -r ${shellQuote(folder)}`
  );
}
