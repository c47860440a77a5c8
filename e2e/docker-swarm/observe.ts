/** Finds out what visitors get from a swarm, and what its API tells a proxy and an operator. */
import { must } from '../../lib/assert.js';
import { EngineApi } from '../lab/engine-api.js';
import { APPS, DATABASES, getPort, type ProgramName } from './images.js';
import { formatServiceFilter, MANAGER, STACK, type NodeJson, type Side } from './side.js';

/** Values by names such as "php: version". */
export type Facts = Record<string, string>;

interface ServiceJson {
  ID: string;
  Spec: { TaskTemplate: TemplateJson; Mode: { Replicated: { Replicas: number } } };
  UpdateStatus?: { State: string };
}
interface TaskJson {
  NodeID?: string;
  Spec: TemplateJson;
  Status: { State: string };
  NetworksAttachments?: { Addresses: string[] }[];
}
interface TemplateJson {
  ContainerSpec: { Image: string };
}

/** Stands for a page that has not come, also in page.sh. */
export const UNREACHABLE = 'unreachable';
export const RAILS_REPLICAS_MAX = 6;

const PROGRAMS = [...APPS, ...DATABASES];

const inspectService = ({ api }: Side, name: ProgramName): Promise<ServiceJson> =>
  api.get(`/services/${STACK}_${name}`);

/** Makes the request of Traefik's Swarm provider, and skips the tasks that it skips. */
async function listProxiedTasks({ api }: Side, { ID }: ServiceJson): Promise<TaskJson[]> {
  const filters = { service: { [ID]: true }, 'desired-state': { running: true } };
  const tasks = await api.get<TaskJson[]>('/tasks', { filters });
  return tasks.filter(({ Status }) => Status.State === 'running');
}

/** Whether no update is under way, and all replicas run their service's image on nodes that may have them. */
export async function hasConverged(side: Side): Promise<boolean> {
  const nodes = await side.api.get<NodeJson[]>('/nodes');
  const usable = nodes.filter(({ Spec, Status }) => Spec.Availability === 'active' && Status.State === 'ready');
  for (const name of PROGRAMS) {
    const service = await inspectService(side, name);
    const { Spec, UpdateStatus } = service;
    if (UpdateStatus && !UpdateStatus.State.endsWith('completed')) return false;
    const tasks = await listProxiedTasks(side, service);
    const isCurrent = (task: TaskJson): boolean =>
      task.Spec.ContainerSpec.Image === Spec.TaskTemplate.ContainerSpec.Image &&
      usable.some(({ ID }) => ID === task.NodeID);
    if (tasks.length !== Spec.Mode.Replicated.Replicas || !tasks.every(isCurrent)) return false;
  }
  return true;
}

/** Requests all URLs at once. Returns the answers by their URLs. An answer that is late counts as none. */
export async function visit({ lab }: Side, urls: readonly string[]): Promise<Map<string, string>> {
  const engine = new EngineApi(lab.engineSocket(MANAGER));
  const [visitor] = await engine.listContainers({ filters: { label: [formatServiceFilter('visitor')] } });
  if (!visitor) return new Map();
  const script = 'for url; do (page=$(timeout 5 wget -qO- "$url") && echo "$url|$page") & done; wait';
  const output = await lab.must(MANAGER, ['docker', 'exec', visitor.Id, 'sh', '-c', script, 'sh', ...urls]);
  return new Map(output.matchAll(/^(.+)\|(.+)$/gm).map(([, url = '', page = '']) => [url, page]));
}

export const formatPageUrl = (name: ProgramName, address: string = name): string =>
  `http://${address}:${getPort(name)}/cgi-bin/page`;

function getAddress({ NetworksAttachments }: TaskJson): string {
  return must(NetworksAttachments?.[0]?.Addresses[0], 'the address of a task that runs').replace(/\/\d+$/, '');
}

/** Returns the distinct values in the pages of these URLs. */
function summarizePages(answers: ReadonlyMap<string, string>, urls: readonly string[]) {
  const pages = urls.map((url) => answers.get(url)?.split(' ') ?? [UNREACHABLE]);
  const listColumn = (index: number): string =>
    [...new Set(pages.flatMap((page) => page[index] ?? []))].sort().join(' ');
  return { version: listColumn(0), hosts: listColumn(1), orders: listColumn(2) };
}

/** Sends a request to each task that Traefik is shown. */
export async function observeServices(side: Side): Promise<Facts> {
  const targets = await Promise.all(
    PROGRAMS.map(async (name) => {
      const tasks = await listProxiedTasks(side, await inspectService(side, name));
      return { name, urls: tasks.map((task) => formatPageUrl(name, getAddress(task))) };
    }),
  );
  const allUrls = targets.flatMap(({ urls }) => urls);
  const answers = await visit(side, allUrls);
  return Object.fromEntries(
    targets.flatMap(({ name, urls }) => {
      const facts = { 'tasks shown to Traefik': String(urls.length), ...summarizePages(answers, urls) };
      return Object.entries(facts).map(([fact, value]) => [`${name}: ${fact}`, value]);
    }),
  );
}

/** Traefik takes its servers in turns, so as many requests as there can be replicas reach them all. */
export async function observeTraefik(side: Side): Promise<Facts> {
  const urls = Array.from({ length: RAILS_REPLICAS_MAX }, (_, index) => `http://traefik/cgi-bin/page?${index}`);
  const { version, hosts } = summarizePages(await visit(side, urls), urls);
  return { 'through Traefik: version': version, 'through Traefik: hosts': hosts };
}

export async function observeUpdates(side: Side): Promise<Facts> {
  const observe = async (name: ProgramName) =>
    [`${name}: update`, (await inspectService(side, name)).UpdateStatus?.State ?? ''] as const;
  return Object.fromEntries(await Promise.all(APPS.map(observe)));
}
