/** The mishaps. Each strikes the stack of shop.ts. */
import assert from 'node:assert/strict';
import type { Millis } from '../../../lib/clock.js';
import { placed, succeeded, VOLUME, type Edits, type Shop } from './shop.js';

export interface Mishap {
  /** Of the release before it. */
  edits?: Edits;
  strike: (shop: Shop) => unknown;
  /** How long after it the user looks. Default: 45 s. */
  after?: Millis;
  /** The title of the only problem in `swarm status`. */
  title: RegExp;
  /** Only then may `status` name the release, or a rollback. */
  isOfRelease?: true;
  /** Picks the words of the advice whose commands are run, in their order. Default: all of it. */
  follow?: RegExp;
  /** Does what those words ask for besides commands. */
  byHand?: (shop: Shop) => unknown;
  /** That all services must have at the end. Default: that of the release. */
  image?: string;
}

const command = (line: string) => (shop: Shop) => shop.swarm(line);
const rename = (name: string, to: string) => (shop: Shop) => (shop.host(name).engine.facts.hostname = to);
const DRAIN_DB = command('swarm node update --availability drain --deadline 0s h2');
const PINNED_DB: Edits = { db: placed('node.hostname==h2') };
const FIRST_COMMAND = /"swarm .*?"/;
const GO_BACK = /To go back.*/;

/** As most applications, `web` exits without its database, and the stack file does not say so. */
const withCrashingWeb = (strike: Mishap['strike']) => (shop: Shop) => {
  shop.everySecond(() => {
    if (shop.running('db').length === 0) for (const { host, id } of shop.running('web')) host.engine.exit(id, 1);
  });
  return strike(shop);
};

function killMail(shop: Shop, code = 137): void {
  for (const { host, id } of shop.running('mail')) host.engine.exit(id, code);
}

export const MISHAPS: Record<string, Mishap> = {
  'the node of pinned services is drained': {
    strike: command('swarm node update --availability drain --deadline 0s h3'),
    title: /^node h3 is drained/,
  },
  'the node of the database is drained, and made active again': {
    strike: DRAIN_DB,
    title: /^node h2 is drained/,
    follow: FIRST_COMMAND,
  },
  'the node of the database is drained, and the data is moved': {
    strike: withCrashingWeb(DRAIN_DB),
    title: /^node h2 is drained/,
    follow: /Or move.*/,
  },
  'the node of the database is drained, and shut down': {
    strike: async (shop) => {
      await DRAIN_DB(shop);
      await shop.pass(15_000);
      shop.lose('h2');
    },
    title: /^node h2 is down/,
    follow: /If it is gone for good.*/,
  },
  'a drain finds no other node for pinned services': {
    strike: async (shop) => {
      await shop.swarm('swarm node update --availability drain h3');
      await shop.pass(30_000);
      shop.assertWhole('app:2');
    },
    title: /^node h3 cannot be drained/,
    follow: FIRST_COMMAND,
  },
  'the kernel kills a child process': {
    strike: (shop) => shop.running('mail').forEach(({ host, id }) => host.engine.oomKill(id)),
    title: /^processes of shop_mail run out of memory/,
    isOfRelease: true, // the new image may need more memory
    follow: /reserve memory/,
    byHand: command('swarm service update --detach --reserve-memory 16m shop_mail'),
  },
  'a task ends on a paused node': {
    strike: (shop) => shop.swarm('swarm node update --availability pause h3').then(() => killMail(shop, 0)),
    title: /^node h3 is paused/,
  },
  'a host is renamed': { strike: rename('h3', 'web-3'), after: 90_000, title: /^node h3 was renamed to web-3/ },
  'the host of a pinned database is renamed': {
    edits: PINNED_DB,
    strike: withCrashingWeb(rename('h2', 'db-1')),
    after: 90_000,
    title: /^node h2 was renamed to db-1/,
  },
  'a label is removed': {
    strike: command('swarm node update --label-rm disk h3'),
    title: /^node h3 no longer meets node.labels.disk==ssd/,
  },
  'the host of the database is lost': { strike: withCrashingWeb((shop) => shop.lose('h2')), title: /^node h2 is down/ },
  'the host of a pinned database is lost': {
    edits: PINNED_DB,
    strike: (shop) => shop.lose('h2'),
    title: /^node h2 is down/,
  },
  'the host of pinned services is lost': { strike: (shop) => shop.lose('h3'), title: /^node h3 is down/ },
  'both workers are lost': {
    strike: (shop) => ['h3', 'h2'].forEach((name) => shop.lose(name)),
    after: 120_000,
    title: /^2 nodes are lost: h2, h3/,
  },
  'the node of the database is removed by force': {
    strike: (shop) => {
      shop.lose('h2');
      return shop.swarm('swarm node rm --force h2');
    },
    title: /^a node was removed/,
  },
  'the daemon beside the database dies': {
    strike: (shop) => shop.host('h2').kill(),
    title: /^node h2 is down/,
    follow: /^Check swarmd and the engine on that host, and restart the one that hangs or has stopped$/,
    byHand: (shop) => shop.host('h2').start(),
  },
  'the volume of the database is deleted': {
    strike: withCrashingWeb((shop) => {
      const { engine, disk } = shop.host('h2');
      for (const { id } of engine.usersOf(VOLUME)) engine.destroy(id);
      disk.volumes.delete(VOLUME);
    }),
    title: /^volume shop_data has lost its data/,
    follow: /Otherwise .*?".*?"/,
  },
  'the database is stopped': {
    strike: withCrashingWeb(command('swarm service stop shop_db')),
    title: /^shop_db is stopped/,
  },
  'the database is scaled to 0': {
    strike: withCrashingWeb(command('swarm service scale shop_db=0')),
    title: /^shop_db is scaled to 0/,
  },
  'a container is killed': { strike: killMail, after: 1_000, title: /^a container was killed on node h3/ },
  'a host can no longer start containers': {
    strike: (shop) => {
      shop.host('h3').engine.images.set('app:2', { startError: 'no space left on device' });
      killMail(shop, 0);
    },
    title: /^node h3 cannot start a version that has worked/,
    byHand: (shop) => shop.host('h3').engine.images.set('app:2', {}),
  },
  'a deploy fails on a fault of a host, and is repeated': {
    strike: async (shop) => {
      const { images } = shop.host('h3').engine;
      images.set('app:3', { startError: 'no space left on device' });
      assert.equal((await shop.deploy('app:3')).code, 1);
      images.set('app:3', {});
    },
    title: /is paused|deploy of stack shop has failed/,
    isOfRelease: true,
    follow: /deploy (stack shop )?again/,
    byHand: async (shop) => succeeded(await shop.deploy('app:3')),
    image: 'app:3',
  },
  'a deploy runs out of time, and is repeated': {
    strike: async (shop) => {
      shop.host('h3').engine.latency.start = 15_000;
      assert.equal((await shop.deploy('app:3', {}, '--timeout 10s')).code, 1);
    },
    title: /^the deploy of stack shop has failed/,
    isOfRelease: true,
    follow: /deploy again/,
    byHand: async (shop) => succeeded(await shop.deploy('app:3')),
    image: 'app:3',
  },
  'the next release crashes': {
    strike: (shop) => shop.deploy('app:2', { mail: { image: 'app:crashes' } }),
    title: /^shop_mail fails again and again/,
    isOfRelease: true,
    follow: GO_BACK,
  },
  'the next release has a constraint that no node meets': {
    strike: (shop) => shop.deploy('app:2', { db: placed('node.hostname==h9') }, '--timeout 20s'),
    title: /^the deploy of stack shop has failed/,
    isOfRelease: true,
    follow: GO_BACK,
  },
  'the release itself begins to crash': {
    strike: (shop) =>
      shop.everySecond(() => {
        for (const { host, id, image } of shop.running('web')) if (image === 'app:2') host.engine.exit(id, 1);
      }),
    title: /^shop_web fails again and again/,
    isOfRelease: true,
    follow: GO_BACK,
    image: 'app:1',
  },
};
