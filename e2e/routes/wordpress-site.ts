/** The plainest stack of WordPress and MariaDB, and a visitor who reads and orders. The database is the judge. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { until } from '../lab/run.js';
import type { Visitor } from '../proxy/visitor.js';
import type { Cluster } from '../scenarios/cluster.js';
import { containerOf, runIn } from '../scenarios/compose/containers.js';
import { folder } from '../scenarios/folder.js';

/** Those that a backup of the stack uses in the target "vault". */

const SITE = 'http://press.test';
const EVERY_MS = 250;
/** A page costs a hundred times as much as an order. */
const VISITS_PER_PAGE = 12;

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
  readonly #orders: number[] = [];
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
   * Runs a command that must replace the tasks of these services. No request may fail meanwhile, each order must be
   * stored once, and the command must report the same.
   */
  async assertUnnoticed(restarted: readonly string[], ...command: string[]): Promise<void> {
    const cluster = this.#cluster;
    const listTaskIds = () => restarted.flatMap((name) => cluster.running(`press_${name}`).map(({ id }) => id));
    const oldIds = listTaskIds();
    const visits: Promise<{ status: number | string; sentAt: string }>[] = [];
    const visit = async (): (typeof visits)[number] => {
      const sentAt = new Date().toISOString();
      const status = visits.length % VISITS_PER_PAGE === 0 ? this.#visitor.status(`${SITE}/`) : this.#order();
      return { status: await status.catch(String), sentAt };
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
    assert.deepEqual(
      (await Promise.all(visits)).filter(({ status }) => status !== 200),
      [],
      said,
    );
    const stored = await this.#query('SELECT number FROM orders ORDER BY number');
    assert.deepEqual(stored.trim().split('\n').map(Number), this.#orders);
    assert.match(said, /The proxy held [1-9]\d* requests? for press_wordpress during this change, and lost none/);
    assert.match(said, /The longest wait for press_wordpress was [1-9]\d*s/);
  }

  #order(): Promise<number> {
    const number = this.#orders.push(this.#orders.length + 1);
    return this.#post(`${SITE}/order.php`, `number=${number}`);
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
