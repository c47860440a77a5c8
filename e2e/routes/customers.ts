/** Visitors of plain-app-main.ts at the proxy of h1, and a ledger of the orders that have reached its tasks. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Agent } from 'node:http';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { must } from '../../lib/assert.js';
import type { Image } from '../images/image.js';
import { file, layerOf } from '../images/layer.js';
import { nodeLayer } from '../images/programs.js';
import type { Lab } from '../lab/lab.js';
import { until } from '../lab/run.js';
import { Visitor } from '../proxy/visitor.js';
import { folder } from '../scenarios/folder.js';

export const PLAIN_APP = 'plain-app:latest';
export const plainAppImage = async (): Promise<Image> => ({
  name: PLAIN_APP,
  config: { Cmd: ['node', '/app.mjs'] },
  layers: [await nodeLayer(), await layerOf([file('app.mjs', join(import.meta.dirname, 'plain-app-main.js'))])],
});

/** The name with ".test" has plain HTTP/1.1, and that with ".internal" HTTP/2. */
export const routesOf = (site: string): string[] => [`${site}.test:8080,tls=none`, `${site}.internal:8080`];

const LEDGER = `require('dgram').createSocket('udp4', (order) => console.log(String(order))).bind(9000, () => console.log('ready'))`;
const EVERY_MS = 125;
/** After these, browsers repeat any request unasked. */
const NOT_PROCESSED = /REFUSED_STREAM|socket hang up|ECONNRESET/;

export interface Outcome {
  order: string;
  sentAt: number;
  status: number | string;
}

export class Customers {
  readonly visitor: Visitor;
  /** The socket that leads to port 443 of the proxy. */
  readonly tlsSocket: string;
  readonly #arrived: string[] = [];
  #sent = 0;

  private constructor(sockets: string, address: string) {
    this.visitor = new Visitor(sockets, address);
    this.tlsSocket = join(sockets, `${address}.443`);
  }

  static async at(t: TestContext, lab: Lab): Promise<Customers> {
    const [sockets, address] = [dirname(folder(t)('empty')), lab.address('h1')];
    const customers = new Customers(sockets, address);
    const start = async (...args: string[]) => {
      const lines = createInterface({ input: must(lab.start('h1', [process.execPath, ...args]).stdout, 'its output') });
      await once(lines, 'line');
      return lines;
    };
    await start(join(import.meta.dirname, '../proxy/relay.js'), sockets, address);
    (await start('-e', LEDGER)).on('line', (order) => customers.#arrived.push(order));
    return customers;
  }

  /** Waits for the order, and returns how often tasks have got it. */
  async arrivals(order: string): Promise<number> {
    await until(`the order ${order} is in the ledger`, () => this.#arrived.includes(order));
    return this.#arrived.filter((each) => each === order).length;
  }

  /** Sends GETs and POSTs by both protocols during `event`, and checks that no POST arrives twice. Returns the failures. */
  async failuresDuring(site: string, event: () => Promise<unknown>): Promise<Outcome[]> {
    const [agent, http2] = [new Agent({ keepAlive: true }), this.visitor.http2(`${site}.internal`)];
    const visit = async (): Promise<Outcome> => {
      const number = this.#sent++;
      const method = number % 2 === 0 ? 'GET' : 'POST';
      const [order, sentAt] = [`${method}-${number}`, Date.now()];
      const headers = method === 'POST' ? { 'x-order': order } : {};
      const send = (): Promise<Outcome['status']> =>
        number % 4 < 2
          ? this.visitor.status(`http://${site}.test/`, { agent, method, headers }).catch(String)
          : http2.send({ ':method': method, ...headers });
      const first = await send();
      return { order, sentAt, status: NOT_PROCESSED.test(String(first)) ? await send() : first };
    };
    const visits = [visit(), visit(), visit(), visit()];
    await Promise.all(visits);
    const timer = setInterval(() => visits.push(visit()), EVERY_MS);
    try {
      await event().finally(() => clearInterval(timer));
      const outcomes = await Promise.all(visits);
      for (const { order, status } of outcomes)
        if (status === 200 && order.startsWith('POST')) await this.arrivals(order);
      assert.deepEqual(this.#arrived, [...new Set(this.#arrived)], 'a POST has run twice');
      return outcomes.filter(({ status }) => status !== 200);
    } finally {
      agent.destroy();
      http2.close();
    }
  }
}
