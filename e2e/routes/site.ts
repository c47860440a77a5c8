/** The website of the guide on HTTPS: three nodes that serve it, and a fourth host with the authority and the visitors. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { haproxyImage } from '../images/haproxy.js';
import { loadImage } from '../images/load.js';
import { Load, PATIENT, type LoadOptions } from '../load/load.js';
import { loadProbeImage, PROBE_IMAGE } from '../load/probe-image.js';
import { describe, type Summary } from '../load/report.js';
import { available } from '../scenarios/available.js';
import { Cluster } from '../scenarios/cluster.js';
import { folder } from '../scenarios/folder.js';
import { printedIn } from '../scenarios/printed.js';
import { startPebble, type Pebble } from './pebble.js';

export const SHOP = 'shop.example.com';
export const NODES = ['h1', 'h2', 'h3'];
export const OUTSIDE = 'h4';

export class Site {
  readonly cluster: Cluster;
  readonly pebble: Pebble;

  private constructor(cluster: Cluster, pebble: Pebble) {
    this.cluster = cluster;
    this.pebble = pebble;
  }

  /** Provides what the Internet would: images, DNS and an authority. Returns undefined if the test is skipped. */
  static async prepare(t: TestContext, authority: object = {}): Promise<Site | undefined> {
    const proxy = await available(t, haproxyImage());
    if (!proxy) return undefined;
    const cluster = await Cluster.up(t, 4, 3);
    const { lab } = cluster;
    const [pebble] = await Promise.all([
      startPebble(lab, OUTSIDE, 'installed', authority),
      loadImage(lab, proxy, NODES),
      loadProbeImage(lab, NODES),
    ]);
    await Promise.all(NODES.map((host) => lab.must(host, ['docker', 'tag', PROBE_IMAGE, 'shop/web:2'])));
    await cluster.swarm('update', ...pebble.flags);
    const site = new Site(cluster, pebble);
    await site.point(SHOP);
    return site;
  }

  /** Lets the name lead to all nodes. */
  point(name: string): Promise<void> {
    return this.pebble.setName(
      name,
      NODES.map((host) => this.cluster.lab.address(host)),
    );
  }

  /** Runs the first commands of the guide beside its first stack file. Returns what they print. */
  deployAsPrinted(t: TestContext): Promise<string> {
    const first = (language: string): string => printedIn('https.md', '# Websites with HTTPS', language);
    const file = folder(t)('stack.yml', first('yaml'));
    return this.cluster.lab.must('h1', ['bash', '-ec', `cd "$(dirname "$0")"\n${first('sh')}`, file]);
  }

  /** Waits until all nodes serve a trusted certificate for the name. Returns its fingerprint at each. */
  certificates(name = SHOP): Promise<string[]> {
    return Promise.all(NODES.map((host) => this.pebble.certificateAt(host, name)));
  }

  /** Starts a client that visits the site through this node. */
  visit(host: string, options: Partial<LoadOptions>): Promise<Load> {
    const { lab } = this.cluster;
    const url = `https://${lab.address(host)}/?delay=20`;
    return Load.start(lab, OUTSIDE, { url, site: SHOP, ca: this.pebble.root, ...PATIENT, ...options });
  }
}

/** Stops the loads, none of whose requests may have failed. */
export async function endWell(loads: readonly Load[]): Promise<Summary[]> {
  const summaries = await Promise.all(loads.map((load) => load.stop()));
  for (const summary of summaries) assert.equal(summary.failed, 0, describe(summary));
  return summaries;
}
