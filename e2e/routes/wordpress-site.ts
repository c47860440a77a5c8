/** The plainest stack of WordPress and MariaDB, and a visitor who reads and orders. The database is the judge. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { limits } from '../../lib/limits.js';
import { until } from '../lab/run.js';
import type { Visitor } from '../proxy/visitor.js';
import type { Cluster } from '../scenarios/cluster.js';
import { containerOf, runIn } from '../scenarios/compose/containers.js';
import { folder } from '../scenarios/folder.js';

const SITE = 'http://press.test';
const EVERY_MS = 250;
/** A page costs a hundred times as much as an order. */
const VISITS_PER_PAGE = 12;
/** A hold counts from the leader's commit, which a proxy on a busy machine learns this much later. */
const HOLD_DELAY_MS = 10_000;

interface Visit {
  status: number | string;
  sentAt: Date;
  answeredAt: Date;
}

/**
 * Returns the visits that were answered before a hold ran out, which are all of them unless the machine is so busy that
 * a restart takes longer than the proxy promises to hold.
 */
function listVisitsWithinHold(visits: readonly Visit[]): Visit[] {
  const answers = visits.toSorted((a, b) => +a.answeredAt - +b.answeredAt);
  const isAfterWholeHold = ({ answeredAt }: Visit, index: number): boolean =>
    index > 0 && +answeredAt - +answers[index - 1]!.answeredAt >= limits.route_hold_ms - HOLD_DELAY_MS;
  const end = answers.findIndex(isAfterWholeHold);
  return end === -1 ? answers : answers.slice(0, end);
}

const formatStack = (release: number): string => `services:
  db:
    image: mariadb:10
    environment: { MARIADB_ROOT_PASSWORD: sesame, MARIADB_DATABASE: shop, RELEASE: ${release} }
    volumes: [db:/var/lib/mysql]
  wordpress:
    image: wordpress:6
    depends_on: [db]
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: shop
      WORDPRESS_DB_USER: root
      WORDPRESS_DB_PASSWORD: sesame
    volumes: [html:/var/www/html]
    x-route: 'press.test:80,tls=none'
volumes: { db: {}, html: {} }
x-backup: { to: vault }
`;

/** WordPress drops a repeated comment, which would hide a POST that arrives twice. */
const ORDER_PAGE = `<?php
define('SHORTINIT', true);
require 'wp-load.php';
if (!$wpdb->insert('orders', ['number' => $_POST['number']])) http_response_code(500);
`;

export class WordpressSite {
  readonly #cluster: Cluster;
  readonly #visitor: Visitor;
  readonly #hosts: readonly string[];
  readonly #write: ReturnType<typeof folder>;
  /** Numbers of the orders that WordPress has confirmed. */
  readonly #confirmed: number[] = [];
  #orderCount = 0;
  #release = 0;

  /** `hosts`: where its tasks may run. */
  constructor(t: TestContext, cluster: Cluster, visitor: Visitor, hosts: readonly string[]) {
    this.#cluster = cluster;
    this.#visitor = visitor;
    this.#hosts = hosts;
    this.#write = folder(t);
  }

  async install(): Promise<void> {
    await this.#cluster.swarm(...this.prepareDeploy());
    const installer = `${SITE}/wp-admin/install.php`;
    await until(
      'WordPress reaches its database',
      async () => (await this.#visitor.status(installer).catch(String)) === 200,
    );
    const form = 'weblog_title=Blog&user_name=author&admin_email=author@example.com&admin_password=p&admin_password2=p';
    assert.equal(await this.#post(`${installer}?step=2`, form), 200);
    await this.#query('CREATE TABLE orders (number INT)');
    await this.#runIn('wordpress', `cat >order.php <<'END'\n${ORDER_PAGE}END`);
  }

  /** Returns the arguments of a deploy. After the first, it changes only the database. */
  prepareDeploy(): string[] {
    const file = this.#write('press.yml', formatStack(++this.#release));
    return ['stack', 'deploy', '-c', file, '--resolve-image', 'never', 'press'];
  }

  /**
   * Runs a command that must replace the tasks of these services. No request may fail meanwhile, each confirmed order
   * must be stored once, and the command must report the same.
   */
  async assertUnnoticed(restarted: readonly string[], ...command: string[]): Promise<void> {
    const cluster = this.#cluster;
    const listTaskIds = () => restarted.flatMap((name) => cluster.running(`press_${name}`).map(({ id }) => id));
    const oldIds = listTaskIds();
    const visits: Promise<Visit>[] = [];
    const visit = async (): Promise<Visit> => {
      const sentAt = new Date();
      const status = visits.length % VISITS_PER_PAGE === 0 ? this.#visitor.status(`${SITE}/`) : this.#order();
      return { status: await status.catch(String), sentAt, answeredAt: new Date() };
    };
    const timer = setInterval(() => visits.push(visit()), EVERY_MS);
    const run = async (): Promise<string> => {
      const { code, stderr } = await cluster.trySwarm(...command);
      assert.equal(code, 0, stderr);
      await cluster.until(
        'their successors run',
        () => listTaskIds().filter((id) => !oldIds.includes(id)).length === restarted.length,
      );
      await visits.at(-1);
      const count = visits.length;
      await until('the visitor has gone on', () => visits.length >= count + 4);
      return stderr;
    };
    const said = await run().finally(() => clearInterval(timer));
    const outcomes = await Promise.all(visits);
    assert.deepEqual(
      listVisitsWithinHold(outcomes).filter(({ status }) => status !== 200),
      [],
      said,
    );
    const stored = await this.#query('SELECT number FROM orders ORDER BY number');
    assert.deepEqual(
      stored.trim().split('\n').map(Number),
      this.#confirmed.toSorted((a, b) => a - b),
    );
    const lost = outcomes.every(({ status }) => status === 200) ? 'none' : '';
    assert.match(
      said,
      RegExp(`The proxy held [1-9]\\d* requests? for press_wordpress during this change, and lost ${lost}`),
    );
    assert.match(said, /The longest wait for press_wordpress was [1-9]\d*s/);
  }

  async #order(): Promise<number> {
    const number = ++this.#orderCount;
    const status = await this.#post(`${SITE}/order.php`, `number=${number}`);
    if (status === 200) this.#confirmed.push(number);
    return status;
  }
  #post(url: string, form: string): Promise<number> {
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    return this.#visitor.status(url, { method: 'POST', headers, body: Buffer.from(form) });
  }
  #query(sql: string): Promise<string> {
    return this.#runIn('db', `mariadb -psesame --skip-column-names -e '${sql}' shop`);
  }
  async #runIn(service: string, script: string): Promise<string> {
    const { lab } = this.#cluster;
    return runIn(lab, await containerOf(lab, this.#hosts, `press_${service}`), script);
  }
}
