/** Two hosts to which the test sends records in place of managers. h1 runs the proxy, and visitors come from h2. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseStats } from '../../agent/ingress/command-output.js';
import { WAITING_ROOM } from '../../agent/ingress/waiting-room.js';
import { must } from '../../lib/assert.js';
import type { DisruptionCounts, RequestTotals } from '../../model/route/calls.js';
import { DEFAULT_PROXY_IMAGE } from '../../model/route/settings.js';
import { parseRoute } from '../../model/route/syntax.js';
import type { NetworkChangesInput } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import type { ProxyRecordInput } from '../../proto/gen/swarm/v1/ProxyRecord.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';
import type { RoutedServiceInput } from '../../proto/gen/swarm/v1/RoutedService.js';
import type { RouteTargetInput } from '../../proto/gen/swarm/v1/RouteTarget.js';
import type { Image } from '../images/image.js';
import { loadImage } from '../images/load.js';
import { Lab } from '../lab/lab.js';
import { CHECKOUT } from '../lab/programs.js';
import { until } from '../lab/run.js';
import type { ProxyState } from '../networks/node.js';
import { Stage, type Talk } from '../networks/stage.js';
import { giveIpv6, ipv6Of } from '../scenarios/ipv6.js';
import { Visitor } from './visitor.js';

export const program = (name: string): string[] => [process.execPath, `${CHECKOUT}/dist/e2e/proxy/${name}.js`];

/** `c` is in an extension of the ingress network, where the nodes have addresses of another subnet. */
export const TASKS = {
  a: { host: 'h1', network: 'n0', address: '10.0.0.11' },
  b: { host: 'h2', network: 'n0', address: '10.0.0.12' },
  c: { host: 'h2', network: 'n1', address: '10.0.1.13' },
};
type Site = keyof typeof TASKS;

export class ProxyStage {
  readonly stage: Stage;
  readonly visitor: Visitor;
  readonly visitor6: Visitor;
  /** The records, which `tell` sends. */
  proxy: ProxyRecordInput | undefined = {
    key: 'proxy',
    image: DEFAULT_PROXY_IMAGE,
  };
  readonly services = new Map<string, RoutedServiceInput>();
  readonly certificates = new Map<string, string>();
  /** Ids of tasks. */
  readonly lost = new Set<string>();
  readonly #targets = new Map<string, RouteTargetInput[]>();
  readonly #sites = new Map<Site, Talk>();
  /** The folder for the sockets of relay.ts, which all hosts see. */
  readonly sockets = mkdtempSync(join(tmpdir(), 'proxy-'));

  private constructor(lab: Lab) {
    this.stage = new Stage(lab);
    this.visitor = new Visitor(this.sockets, lab.address('h1'));
    this.visitor6 = new Visitor(this.sockets, ipv6Of('h1'));
  }

  static async up(image: Image): Promise<ProxyStage> {
    const it = new ProxyStage(await Lab.up({ name: `e2e-${process.pid}`, hosts: 2, owned: true }));
    const { stage } = it;
    const { lab, cluster } = stage;
    for (const { name } of lab.hosts) stage.startNode(name);
    cluster.network('n0', 'ingress', 0x1000, '10.0.0', { ingress: true });
    cluster.network('n1', 'ingress-2', 0x1001, '10.0.1', { ingress: true, extension: true });
    await Promise.all([stage.tellAll(), loadImage(lab, image, ['h1']), giveIpv6(lab, ['h1', 'h2'])]);
    for (const [name, { host, network, address }] of Object.entries(TASKS)) {
      await stage.run(host, name, 'sites', { [network]: address });
      const site = await stage.talkIn({ host, taskId: name }, [...program('site'), name]);
      it.#sites.set(name as Site, site);
      await site.next();
    }
    await stage.tellAll();
    const relay = await stage.talkIn({ host: 'h2' }, [
      ...program('relay'),
      it.sockets,
      lab.address('h1'),
      ipv6Of('h1'),
    ]);
    await relay.next();
    return it;
  }

  async down(): Promise<void> {
    this.stage.end();
    await this.stage.lab.down();
    rmSync(this.sockets, { recursive: true });
  }

  site(name: Site): Talk {
    return must(this.#sites.get(name), name);
  }

  /** Returns the orders that the site has got since the last call, sorted. */
  async ordersOf(name: Site): Promise<string[]> {
    this.site(name).say('orders');
    return (JSON.parse(await this.site(name).next()) as string[]).sort();
  }

  /** `routes`: as users write them. */
  route(service: string, routes: readonly string[], more: RoutedServiceInput = {}): void {
    this.services.set(service, { key: service, name: service, routes: routes.map(parseRoute), ...more });
  }
  /** Sets the service's tasks. The id of each is the service's, a dot and the site. */
  tasks(service: string, ...sites: (Site | [Site, RouteTargetInput])[]): void {
    const targets = sites.map((each) => {
      const [site, more] = typeof each === 'string' ? [each] : each;
      return { key: `${service}.${site}`, service_id: service, address: TASKS[site].address, ...more };
    });
    this.#targets.set(service, targets);
  }

  /** Resolves when a node would confirm the records. */
  tell(): Promise<void> {
    const changes: NetworkChangesInput = {
      ...this.stage.cluster.full('h1'),
      ...(this.proxy && {
        update_proxies: [this.proxy],
        update_routes: [...this.services.values()],
        update_targets: [...this.#targets.values()].flat(),
        update_lost: [...this.lost].map((key) => ({ key })),
        update_certificates: [...this.certificates].map(([key, pem]) => ({ key, pem })),
      }),
    };
    return this.stage.node('h1').update(changes, 'full');
  }
  /** Also waits until the URL has this status, as after a reload. */
  async tellUntil(url: string, status = 200): Promise<void> {
    await this.tell();
    await until(`${url} answers ${status}`, async () => {
      const { status: proxy } = await this.state();
      if (proxy?.state === 'failed') throw new Error(proxy.problem);
      return (await this.visitor.status(url).catch(() => 0)) === status;
    });
  }

  async untilHeld(count: number): Promise<void> {
    await until(`${count} requests are held`, async () => {
      const rows = parseStats((await this.askMaster('@1 show stat -1 4 -1')).join());
      return rows.reduce((sum, { server, open }) => sum + (server === WAITING_ROOM ? open : 0), 0) === count;
    });
  }
  /** Kills the proxy's agent, and starts another. `holdMs`: for how long that one lets requests be held. */
  async restartAgent(holdMs?: number): Promise<void> {
    await this.stage.node('h1').kill();
    this.stage.startNode('h1', holdMs);
  }

  state(): Promise<ProxyState> {
    return this.stage.node('h1').ask({ do: 'proxy' });
  }
  async problem(): Promise<string> {
    return (await this.state()).status?.problem ?? '';
  }
  async sample(service: string): Promise<RequestSample[]> {
    const all = await this.stage.node('h1').ask<RequestSample[]>({ do: 'sample' });
    return all.filter(({ service_id: id }) => id === service);
  }

  countRequests(serviceId: string): Promise<RequestTotals> {
    return this.stage.node('h1').ask({ do: 'latest', serviceId });
  }
  async countDisrupted(serviceId: string): Promise<DisruptionCounts> {
    return must((await this.countRequests(serviceId)).disrupted, 'its counts');
  }

  shell(script: string): Promise<string> {
    return this.stage.shell('h1', script);
  }
  /** Returns the names of the proxy's containers. */
  async containers(): Promise<string[]> {
    return (await this.shell('docker ps -a --filter name=swarm-proxy --format {{.Names}}')).split('\n').filter(Boolean);
  }
  /** Sends a line to the master as the agent does. Returns each different answer or error. */
  async askMaster(line: string, times = 1): Promise<string[]> {
    return JSON.parse(
      await this.shell(`${program('ask').join(' ')} '${line}' ${times} /run/proxy/shared/master.*.sock`),
    ) as string[];
  }
  /** Returns the pids of its workers, the newest last. */
  async workers(): Promise<string[]> {
    return (await this.shell('pgrep -u 99 -x haproxy || true')).split('\n').filter(Boolean);
  }
}
