/** Draws a stack of services that are disrupted in different ways, and renders its file. */
import type { Millis } from '../../../lib/clock.js';
import type { Dice } from '../../dice.js';

export const STACK = 'shop';
export const TARGET = 'vault';
/** A file of the project, and a file of each host. */
export const [PROJECT_FILE, HOST_FILE] = ['app.conf', '/etc/localtime'];
export const MEMBERS = 3;

export interface ServiceSetup {
  /** Its key in the file, and the name of its image. */
  readonly key: string;
  readonly replicas: number;
  /** How clients find its tasks: by the proxy's targets, or by the endpoints of a network. */
  readonly clients: 'proxy' | 'network' | 'none';
  /** From the start of a container until its program serves. */
  readonly startTime: Millis;
  /** The clustered store of which its tasks are members. */
  readonly group?: string;
  /** The key of its volume, which has a name for each slot if the service has several replicas. */
  readonly volume?: string;
  readonly keys: Readonly<Record<string, unknown>>;
  readonly deploy: Readonly<Record<string, unknown>>;
}

export interface StackSetup {
  readonly managers: number;
  readonly hosts: number;
  readonly services: readonly ServiceSetup[];
  /** `x-backup` is at the top of the file, or on each volume. */
  readonly backup: 'stack' | 'volumes';
}

const HEALTH_CHECK = { healthcheck: { test: ['CMD', 'check'], interval: '1s' } };
const READY_CHECK = { 'x-ready': { command: 'check', interval: '1s', retries: 1 } };
const MOUNTS = [
  [],
  [],
  [`${HOST_FILE}:${HOST_FILE}:ro`],
  ...[':ro', ''].map((mode) => [`./${PROJECT_FILE}:/conf${mode}`]),
];

type DrawServices = (dice: Dice) => ServiceSetup[];

function drawUpdateConfig(dice: Dice, orders = ['start-first', 'stop-first']): Record<string, unknown> {
  if (dice.chance(300)) return {};
  const update_config = {
    monitor: '1s',
    ...(dice.chance(400) && { order: dice.pick(orders) }),
    ...(dice.chance(700) && { parallelism: dice.pick([0, 0, 1, 2, 3]) }),
  };
  return { update_config };
}

/** The swarm cannot know when a program without a check serves, so such a program serves at once. */
function drawService(dice: Dice, key: string, own: Partial<ServiceSetup>): ServiceSetup {
  const { keys = {} } = own;
  const isChecked = ['healthcheck', 'x-ready', 'x-route'].some((name) => name in keys);
  const startTime = isChecked ? dice.pick([200, 1_500]) : 0;
  return {
    key,
    replicas: dice.pick([1, 1, 2, 3]),
    clients: 'network',
    startTime,
    keys,
    deploy: drawUpdateConfig(dice),
    ...own,
  };
}

const drawWeb: DrawServices = (dice) => {
  const keys = { 'x-route': 'shop.internal:80', volumes: dice.pick(MOUNTS), ...dice.pick([{}, READY_CHECK]) };
  return [drawService(dice, 'web', { clients: 'proxy', keys })];
};
const drawApiAndWorker: DrawServices = (dice) => [
  drawService(dice, 'api', { keys: { volumes: dice.pick(MOUNTS), ...dice.pick([HEALTH_CHECK, READY_CHECK, {}]) } }),
  drawService(dice, 'worker', { clients: 'none', replicas: 1, keys: { depends_on: ['api'] } }),
];
const drawPublished: DrawServices = (dice) => {
  const mode = dice.pick(['ingress', 'host']);
  const keys = {
    ports: [{ target: 53, published: 53, mode }],
    volumes: dice.pick(MOUNTS),
    ...dice.pick([{}, HEALTH_CHECK]),
  };
  return [drawService(dice, 'dns', { replicas: dice.pick([1, 2]), keys })];
};
const drawDatabase: DrawServices = (dice) => {
  const isRouted = dice.chance(300);
  const keys = isRouted ? { 'x-route': 'db.internal:80' } : dice.pick([{}, HEALTH_CHECK]);
  return [drawService(dice, 'db', { replicas: 1, clients: isRouted ? 'proxy' : 'network', volume: 'db', keys })];
};
const drawSlotMembers: DrawServices = (dice) => {
  const deploy = { ...drawUpdateConfig(dice, ['stop-first']), placement: { max_replicas_per_node: 1 } };
  const keys = dice.chance(750) ? READY_CHECK : {};
  return [drawService(dice, 'kv', { replicas: MEMBERS, group: 'kv', volume: 'kv', keys, deploy })];
};
const drawServiceMembers: DrawServices = (dice) => {
  const keys = { 'x-quorum': 'docs', ...(dice.chance(750) && READY_CHECK) };
  const isPinned = dice.chance(500);
  return Array.from({ length: MEMBERS }, (_, index) => {
    const key = `docs${index + 1}`;
    const deploy = isPinned ? { placement: { constraints: [`node.hostname==h${index + 1}`] } } : {};
    return drawService(dice, key, { replicas: 1, group: 'docs', volume: key, keys, deploy });
  });
};

/** Each task costs processor time, so a stack has only two kinds of service. */
export function drawSetup(dice: Dice): StackSetup {
  const stateless = dice.pick([drawWeb, drawApiAndWorker, drawPublished]);
  const stateful = dice.pick([drawDatabase, drawSlotMembers, drawServiceMembers]);
  const services = [...stateless(dice), ...stateful(dice)];
  const managers = dice.chance(50) ? 3 : 1;
  const hostsMin = managers > 1 || stateful !== drawDatabase ? MEMBERS : 2;
  return { managers, hosts: hostsMin + Number(dice.chance(300)), services, backup: dice.pick(['stack', 'volumes']) };
}

export const getServiceName = ({ key }: ServiceSetup): string => `${STACK}_${key}`;

export function listVolumeNames({ volume, replicas }: ServiceSetup): string[] {
  if (volume === undefined) return [];
  return replicas === 1
    ? [`${STACK}_${volume}`]
    : Array.from({ length: replicas }, (_, index) => `${volume}-${index + 1}`);
}

/** `releases`: by the keys of the services. */
export function renderFile({ services, backup }: StackSetup, releases: ReadonlyMap<string, number>): string {
  const renderService = ({ key, replicas, volume, keys, deploy }: ServiceSetup): object => ({
    image: `${key}:1`,
    environment: { RELEASE: String(releases.get(key) ?? 1) },
    ...(volume !== undefined && { volumes: [`${volume}:/data`] }),
    ...keys,
    deploy: { replicas, ...deploy },
  });
  const renderVolume = ({ volume, replicas }: ServiceSetup): object => ({
    ...(replicas > 1 && { name: `${volume}-{{.Task.Slot}}` }),
    ...(backup === 'volumes' && { 'x-backup': { to: TARGET, method: 'stop' } }),
  });
  return JSON.stringify({
    ...(backup === 'stack' && { 'x-backup': { to: TARGET } }),
    services: Object.fromEntries(services.map((service) => [service.key, renderService(service)])),
    volumes: Object.fromEntries(services.flatMap((each) => (each.volume ? [[each.volume, renderVolume(each)]] : []))),
  });
}
