/**
 * Computes the commands of HAProxy's runtime API that take a running worker from one setup (its servers, route maps and
 * held backends) to another with the same backends. Pure.
 */
import { HOLDS_FILE, inside, routesFile } from './paths.js';
import { serverOptions } from './setup-files.js';
import { SCHEMES, type Scheme, type Setup } from './setup.js';
import { WAITING_ROOM } from './waiting-room.js';

/** Returns the name by which commands address a server. */
export const serverPath = (backend: string, server: string): string => `${backend}/${server}`;

export interface Changes {
  /** Ordered so that no route is ever left without a server. */
  commands: string[];
  /** `opened` has the paths of the servers that begin to get requests, and `closed` of those that get no more. */
  opened: string[];
  closed: string[];
}

/** `isClosed` tells whether the worker still has a server, in maintenance mode, that is not in `current`. */
export function changesBetween(present: Setup, next: Setup, isClosed: (path: string) => boolean): Changes {
  const [weighted, silenced, opened, closed]: [string[], string[], string[], string[]] = [[], [], [], []];
  for (const [backend, wanted] of next.backends) {
    const had = present.backends.get(backend) ?? new Map<string, number>();
    for (const [server, weight] of wanted) {
      if (had.get(server) === weight) continue;
      const path = serverPath(backend, server);
      const setWeight = `set server ${path} weight ${weight}`;
      if (had.has(server)) (weight === 0 ? silenced : weighted).push(setWeight);
      else {
        weighted.push(isClosed(path) ? setWeight : `add server ${path} ${serverOptions(backend, server, weight)}`);
        opened.push(path);
      }
    }
    for (const server of had.keys()) if (!wanted.has(server)) closed.push(serverPath(backend, server));
  }
  const holds = holdCommands(present.holds, next.holds);
  const commands = [
    ...holds.begin,
    ...weighted,
    ...opened.map((path) => `set server ${path} state ready`),
    ...SCHEMES.flatMap((scheme) => routeCommands(scheme, present, next)),
    ...silenced,
    ...closed.map((path) => `set server ${path} state maint`),
    ...holds.end,
  ];
  return { commands, opened, closed };
}

/**
 * A backend holds requests by enabling its waiting room, a backup server that leads back into the proxy. The room must
 * be enabled only while the map of holds lists the backend. Otherwise requests would loop.
 */
function holdCommands(
  had: Setup['holds'] = new Map(),
  wanted: Setup['holds'] = new Map(),
): Record<'begin' | 'end', string[]> {
  const file = inside(HOLDS_FILE);
  const room = (backend: string, state: string): string =>
    `set server ${serverPath(backend, WAITING_ROOM)} state ${state}`;
  return {
    begin: [...wanted]
      .filter(([backend, deadline]) => had.get(backend) !== deadline)
      .flatMap(([backend, deadline]) => [
        `${had.has(backend) ? 'set' : 'add'} map ${file} ${backend} ${deadline}`,
        room(backend, 'ready'),
      ]),
    end: [...had.keys()]
      .filter((backend) => !wanted.has(backend))
      .flatMap((backend) => [room(backend, 'maint'), `del map ${file} ${backend}`]),
  };
}

/** Longer paths are added first and removed last, so that their requests never reach the route of a shorter path. */
function routeCommands(scheme: Scheme, present: Setup, next: Setup): string[] {
  const [had, wanted, file] = [present.routes[scheme], next.routes[scheme], inside(routesFile(scheme))];
  const changed = [...wanted].filter(([key, destination]) => had.get(key) !== destination);
  const removed = [...had.keys()].filter((key) => !wanted.has(key));
  return [
    ...changed
      .sort(([a], [b]) => b.length - a.length)
      .map(([key, destination]) => `${had.has(key) ? 'set' : 'add'} map ${file} ${key} ${destination}`),
    ...removed.sort((a, b) => a.length - b.length).map((key) => `del map ${file} ${key}`),
  ];
}
