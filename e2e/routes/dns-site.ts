/** Three managers that serve a site, and a fourth host with the name server of its zone. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { must } from '../../lib/assert.js';
import type { Image } from '../images/image.js';
import { loadImage } from '../images/load.js';
import { LOCAL_IMAGE } from '../lab/image.js';
import { asSoonAs, until } from '../lab/run.js';
import { hostDir } from '../lab/state.js';
import { Cluster } from '../scenarios/cluster.js';
import { startKnot, type Knot } from './knot.js';
import { NODES, OUTSIDE, SHOP } from './site.js';

export const ZONE = 'example.com';
const WEB = 'mkdir /www; echo hello >/www/index.html; trap exit TERM; httpd -f -p 80 -h /www & wait';

/** The arguments of `swarm` that create the site. */
export const createSite = (...hosts: string[]): string[] => [
  ...['service', 'create', '--name', 'web', '--replicas', '3', '--quiet', '--no-resolve-image'],
  ...hosts.flatMap((host) => ['--route', `${host}:80,tls=none`]),
  ...[LOCAL_IMAGE, 'sh', '-c', WEB],
];

export interface Loss {
  /** When the host lost its power, and when the name server no longer had its address. */
  lostAt: number;
  goneAt: number;
}

export class DnsSite {
  readonly cluster: Cluster;
  readonly knot: Knot;

  private constructor(cluster: Cluster, knot: Knot) {
    this.cluster = cluster;
    this.knot = knot;
  }

  /** The swarm has neither the zone nor the site yet. `lines`: of the zone's file. */
  static async prepare(t: Pick<TestContext, 'after'>, proxy: Image, lines: readonly string[] = []): Promise<DnsSite> {
    const cluster = await Cluster.up(t, 4, 3, 3);
    const { lab } = cluster;
    const [knot] = await Promise.all([startKnot(lab, OUTSIDE, { [ZONE]: lines }), loadImage(lab, proxy, NODES)]);
    const site = new DnsSite(cluster, knot);
    for (const host of NODES) site.#useKnot(host);
    return site;
  }

  #useKnot(host: string): void {
    const { lab } = this.cluster;
    writeFileSync(join(hostDir(lab.name, host), 'resolv.conf'), `nameserver ${lab.address(OUTSIDE)}\n`);
  }

  /** Waits until the name server has exactly these addresses. */
  leadsTo(name: string, addresses: readonly string[]): Promise<void> {
    const wanted = addresses.toSorted().join();
    const isSo = async (): Promise<boolean> => (await this.knot.lookUp(name)).join() === wanted;
    return until(`${name} leads to ${wanted}`, isSo, { everyMs: 200 });
  }

  /** Cuts the power of a host that is in DNS, and waits until it no longer is. The name always has an address. */
  async lose(host: string): Promise<Loss> {
    const { lab } = this.cluster;
    const isListed = async (): Promise<boolean> => {
      const addresses = await this.knot.lookUp(SHOP);
      must(addresses[0], `an address of ${SHOP}`);
      return addresses.includes(lab.address(host));
    };
    await until(`${host} is in DNS`, isListed, { everyMs: 200 });
    const lostAt = Date.now();
    await lab.powerOff(host);
    await asSoonAs(`${host} has left DNS`, async () => !(await isListed()), { everyMs: 200 });
    return { lostAt, goneAt: Date.now() };
  }

  /** Resolves when it is a manager again, and its proxy serves. */
  async bringBack(host: string): Promise<void> {
    const { cluster } = this;
    await cluster.lab.boot(host);
    this.#useKnot(host);
    await cluster.lab.startSwarmd(host);
    await cluster.agreed(NODES);
    await cluster.until(`${host} serves`, () => {
      const { status, description } = cluster.node(host);
      return status.state === 'ready' && description?.proxy?.state === 'serving';
    });
  }
}
