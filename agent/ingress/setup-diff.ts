/**
 * Computes the commands of HAProxy's runtime API that take a running HAProxy worker process from one configuration
 * ("setup") to another with the same backends. A setup has the servers of each backend, the route maps, and the
 * "holds": the backends that pause requests until a deadline. Pure.
 */
import { HOLDS_FILE, toContainerPath, getRouteMapFile } from './paths.js';
import { formatServerOptions } from './setup-files.js';
import { SCHEMES, type Scheme, type WorkerSetup } from './setup.js';
import { WAITING_ROOM } from './waiting-room.js';

/** Returns the name by which commands address a server. */
export const formatServerPath = (backend: string, server: string): string => `${backend}/${server}`;

export interface SetupDiff {
  /** Ordered so that no route is ever left without a server. */
  commands: string[];
  /**
   * `opened` lists the servers that begin to get requests, and `closed` those that get no more, each as
   * "backend/server".
   */
  opened: string[];
  closed: string[];
}

/**
 * `isInMaintenance` tells whether a server that is not in `current` still exists in the worker, in maintenance mode.
 * Such a server is enabled again instead of being added.
 */
export function diffSetups(
  current: WorkerSetup,
  next: WorkerSetup,
  isInMaintenance: (serverPath: string) => boolean,
): SetupDiff {
  const [addOrReweight, setWeightZero, opened, closed]: [string[], string[], string[], string[]] = [[], [], [], []];
  for (const [backend, desired] of next.backends) {
    const existing = current.backends.get(backend) ?? new Map<string, number>();
    for (const [server, weight] of desired) {
      if (existing.get(server) === weight) continue;
      const serverPath = formatServerPath(backend, server);
      const setWeight = `set server ${serverPath} weight ${weight}`;
      if (existing.has(server)) (weight === 0 ? setWeightZero : addOrReweight).push(setWeight);
      else {
        addOrReweight.push(
          isInMaintenance(serverPath)
            ? setWeight
            : `add server ${serverPath} ${formatServerOptions(backend, server, weight)}`,
        );
        opened.push(serverPath);
      }
    }
    for (const server of existing.keys()) if (!desired.has(server)) closed.push(formatServerPath(backend, server));
  }
  const holds = buildHoldCommands(current.holds, next.holds);
  const commands = [
    ...holds.begin,
    ...addOrReweight,
    ...opened.map((serverPath) => `set server ${serverPath} state ready`),
    ...SCHEMES.flatMap((scheme) => buildRouteCommands(scheme, current, next)),
    ...setWeightZero,
    ...closed.map((serverPath) => `set server ${serverPath} state maint`),
    ...holds.end,
  ];
  return { commands, opened, closed };
}

/**
 * Returns the commands that begin and end the pausing of requests. A backend pauses requests by enabling its waiting
 * room, a backup server that leads back into the proxy. The room must be enabled only while HAProxy's map file of holds
 * lists the backend. Otherwise requests would loop.
 */
function buildHoldCommands(
  existing: WorkerSetup['holds'] = new Map(),
  desired: WorkerSetup['holds'] = new Map(),
): Record<'begin' | 'end', string[]> {
  const file = toContainerPath(HOLDS_FILE);
  const setWaitingRoomState = (backend: string, state: string): string =>
    `set server ${formatServerPath(backend, WAITING_ROOM)} state ${state}`;
  return {
    begin: [...desired]
      .filter(([backend, deadline]) => existing.get(backend) !== deadline)
      .flatMap(([backend, deadline]) => [
        `${existing.has(backend) ? 'set' : 'add'} map ${file} ${backend} ${deadline}`,
        setWaitingRoomState(backend, 'ready'),
      ]),
    end: [...existing.keys()]
      .filter((backend) => !desired.has(backend))
      .flatMap((backend) => [setWaitingRoomState(backend, 'maint'), `del map ${file} ${backend}`]),
  };
}

/**
 * A route's key is a host name and a URL path. Longer keys are added first and removed last, so that their requests
 * never reach the route of a shorter URL path.
 */
function buildRouteCommands(scheme: Scheme, current: WorkerSetup, next: WorkerSetup): string[] {
  const [existing, desired, file] = [
    current.routes[scheme],
    next.routes[scheme],
    toContainerPath(getRouteMapFile(scheme)),
  ];
  const changed = [...desired].filter(([key, destination]) => existing.get(key) !== destination);
  const removed = [...existing.keys()].filter((key) => !desired.has(key));
  return [
    ...changed
      .sort(([a], [b]) => b.length - a.length)
      .map(([key, destination]) => `${existing.has(key) ? 'set' : 'add'} map ${file} ${key} ${destination}`),
    ...removed.sort((a, b) => a.length - b.length).map((key) => `del map ${file} ${key}`),
  ];
}
