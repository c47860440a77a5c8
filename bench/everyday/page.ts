/** The jobs by the web UI's server: the calls that a tab makes from the request for a plan until it shows the end. */
import { on, once } from 'node:events';
import { WebSocket } from 'ws';
import { patiently } from '../../e2e/lab/patience.js';
import { must } from '../../lib/assert.js';
import type { WebUiAction } from '../../web/protocol/actions.js';
import type { CallItem, CallRequest, WebUiCallName } from '../../web/protocol/calls.js';
import {
  SIGN_IN_PATH,
  SOCKET_PATH,
  SUBPROTOCOL,
  TOKEN_PREFIX,
  type ServerMessage,
  type SignInResponse,
  type TabMessage,
} from '../../web/protocol/messages.js';
import type { Driver, DriverResult } from './driver.js';
import type { Shop } from './shop.js';
import { MANAGER, WORKER } from './stage.js';

export class PageClient {
  readonly #socket: WebSocket;
  #lastId = 0;

  private constructor(socket: WebSocket) {
    this.#socket = socket;
  }

  /** `link`: one that `swarm ui` has printed. */
  static async signIn(link: string): Promise<PageClient> {
    const { origin, hash } = new URL(link);
    const headers = { authorization: `Bearer ${hash.replace('#token=', '')}` };
    const { token } = (await (
      await fetch(origin + SIGN_IN_PATH, { method: 'POST', headers })
    ).json()) as SignInResponse;
    const socket = new WebSocket(origin.replace('http', 'ws') + SOCKET_PATH, [SUBPROTOCOL, TOKEN_PREFIX + token]);
    await once(socket, 'open');
    return new PageClient(socket);
  }

  /** Returns the first item that `isWanted` accepts, and cancels the call. */
  call<Name extends WebUiCallName>(
    name: Name,
    request: CallRequest<Name>,
    isWanted: (item: CallItem<Name>) => boolean = () => true,
  ): Promise<CallItem<Name>> {
    const id = ++this.#lastId;
    const send = (message: TabMessage): void => this.#socket.send(JSON.stringify(message));
    const receive = async (): Promise<CallItem<Name>> => {
      const messages = on(this.#socket, 'message', { close: ['close'] });
      send({ type: 'call', id, name, request });
      for await (const [data] of messages) {
        const message = JSON.parse(String(data)) as ServerMessage;
        if (!('id' in message) || message.id !== id) continue;
        if (message.type === 'end') throw new Error(`${name}: ${message.failure?.message ?? 'it has ended early'}`);
        const item = message.item as CallItem<Name>;
        if (!isWanted(item)) continue;
        send({ type: 'cancel', id });
        return item;
      }
      throw new Error(`${name}: the connection is lost`);
    };
    return patiently(`the web UI answers ${name}`, receive());
  }

  close(): void {
    this.#socket.terminate();
  }
}

export function createPageDriver(shop: Shop, page: PageClient): Driver {
  const stack = shop.name;
  const act = async (action: WebUiAction): Promise<DriverResult> => {
    const { basis } = await page.call('action.plan', action);
    await page.call('action.run', { action, basis });
    return {};
  };
  const awaitRevision = async (name: string, number: number): Promise<DriverResult> => {
    const request = { stack: name, revision: number };
    const { revision } = await page.call('stack.progress', request, (shown) => !shown.revision.isUnderWay);
    if (revision.state !== 'succeeded') throw new Error(`revision ${number} is ${revision.state}: ${revision.message}`);
    return {};
  };
  const awaitLastRevision = async (name: string): Promise<DriverResult> => {
    const { revisions } = await page.call('stack.revisions', { stack: name });
    return awaitRevision(name, Math.max(...revisions.map(({ number }) => number)));
  };
  const planDeploy = async (rehearse = false) => {
    const files = Object.entries(shop.writeProject()).map(([path, text]) => ({ path, data: btoa(text) }));
    const upload = { files, compose: ['compose.yaml'], variables: '', name: stack };
    const request = { upload, prune: false, rollbackOnFailure: false, rehearse };
    return { request, plan: await page.call('deploy.plan', request) };
  };
  const deploy = async (rehearse = false): Promise<DriverResult> => {
    const { request, plan } = await planDeploy(rehearse);
    const item = await page.call('deploy.run', { ...request, basis: plan.basis }, (one) => 'stored' in one);
    return awaitRevision(stack, 'stored' in item ? item.stored.revision : NaN);
  };
  const actOnSets = async (action: WebUiAction): Promise<DriverResult> => {
    await act(action);
    const { history } = await page.call('sets.status', { stack }, ({ underWay }) => underWay.length === 0);
    if (history[0]?.state !== 'succeeded') throw new Error(`${action.kind}: ${history[0]?.text}`);
    return {};
  };
  return {
    create: deploy,
    deploy,
    async deployUnchanged() {
      const { plan } = await planDeploy();
      if (!plan.isNothing) throw new Error(`the plan has changes: ${JSON.stringify(plan.changes)}`);
      return {};
    },
    rollBack: () => act({ kind: 'roll-back-stack', stack }).then(() => awaitLastRevision(stack)),
    scale: () => act({ kind: 'scale', service: `${stack}_web`, replicas: shop.webReplicas }),
    showStatus: async () => ({ output: JSON.stringify(await page.call('picture', {})) }),
    // The view begins with the last page of lines.
    async readLogs() {
      const source = { kind: 'service', name: `${stack}_web` } as const;
      const query = { source, of: 'output', pattern: '', ignoresCase: false, since: '', until: '' } as const;
      return { output: JSON.stringify(await page.call('logPage', { query, toward: 'earlier', from: null })) };
    },
    async deployCommit() {
      await act({ kind: 'control-follow', stack: shop.site, action: 'check', commit: '' });
      await page.call('stack.revisions', { stack: shop.site }, ({ revisions }) => revisions.length >= shop.siteVersion);
      return awaitLastRevision(shop.site);
    },
    backUp: () => actOnSets({ kind: 'back-up-stack', stack, accept: false }),
    async restore() {
      const { id, cluster, target } = must((await page.call('sets.stored', { stack })).sets[0], 'a backup set');
      const copy = { copyName: '', allowEgress: false, dropConstraints: false };
      return actOnSets({ kind: 'restore-stack', stack, set: { id, cluster, target }, mode: 'in-place', ...copy });
    },
    upgrade: deploy,
    upgradeAfterRehearsal: () => deploy(true),
    async move() {
      await act({ kind: 'move-volume', volume: `${stack}_data`, node: MANAGER });
      await page.call('volume', { name: `${stack}_data` }, ({ operation }) => operation === null);
      return {};
    },
    drain: () => act({ kind: 'set-availability', node: WORKER, availability: 'drain' }),
  };
}
