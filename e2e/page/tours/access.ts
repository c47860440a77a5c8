/** The view Access, and what a page on another port of the same host can do. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { SIGN_IN_PATH, SOCKET_PATH, SUBPROTOCOL, TOKEN_PREFIX } from '../../../web/protocol/messages.js';
import { confirm } from '../action-dialog.js';
import type { Tour } from '../stage.js';
import { AUTHOR } from '../ui-process.js';

/** A script for the other page. It even has the token, which it could not get by itself. */
const attempts = (origin: string, token: string): string => `(async () => {
  const outcome = (promise) => promise.then(() => 'works', () => 'fails');
  const socket = new WebSocket('${origin.replace('http', 'ws')}${SOCKET_PATH}', ['${SUBPROTOCOL}', '${TOKEN_PREFIX}${token}']);
  const opened = outcome(new Promise((resolve, reject) => Object.assign(socket, { onopen: resolve, onerror: reject })));
  const headers = { authorization: 'Bearer ${token}' };
  return {
    stored: localStorage.length + document.cookie.length,
    socket: await opened,
    read: await outcome(fetch('${origin}/')),
    embed: await outcome(fetch('${origin}/', { mode: 'no-cors' })),
    signOut: await outcome(fetch('${origin}${SIGN_IN_PATH}', { method: 'DELETE', headers })),
  };
})()`;

export const tour: Tour = async (stage) => {
  const { cluster } = stage;
  const site = stage.serve();
  const tab = await stage.visit((await site.process.link()).replace('/#', '/access#'));
  const { page } = tab;

  await stage.step('an operator sees who has access, and ends a link and a sign-in', async () => {
    const other = await stage.visit(await site.process.link());
    await cluster.swarm('access', 'add', '--ui', 'x'.repeat(64), '--role', 'view', '--url', 'https://swarm.test');
    await tab.sees('unused link');
    await page.getByLabel('Name').fill('<b>$(id)');
    await page.getByRole('button', { name: 'Admin' }).click();
    await tab.sees("swarm access add --ui '<b>$(id)' --role admin");
    await tab.check();

    await page.getByRole('button', { name: 'End the link for x' }).click();
    await tab.sees('swarm access revoke');
    await confirm(tab, 'End it', /link for x+ has ended/);
    await tab.seesNo('unused link');
    const others = page.getByRole('row').filter({ hasNotText: 'this browser' });
    await others.getByRole('button', { name: `End the sign-in of ${AUTHOR}` }).click();
    await confirm(tab, 'End it', `sign-in of ${AUTHOR} has ended`);
    await other.sees('Sign in with a link');
  });

  await stage.step('a page on another port of the same host can neither read nor act', async () => {
    const { origin } = new URL(page.url());
    const token = await page.evaluate<string>('localStorage.getItem("swarm-ts.token")');
    const neighbour = createServer((_, response) =>
      response.setHeader('content-type', 'text/html').end(`<iframe src="${origin}/access"></iframe>`),
    );
    try {
      await once(neighbour.listen(0, '127.0.0.1'), 'listening');
      // A tab without the checks of the others, since this one has to ask another origin.
      const context = await page
        .context()
        .browser()
        ?.newContext({ storageState: await page.context().storageState() });
      assert.ok(context);
      const stranger = await context.newPage();
      await stranger.goto(`http://127.0.0.1:${(neighbour.address() as AddressInfo).port}/`);
      const outcomes = await stranger.evaluate(attempts(origin, token));
      assert.deepEqual(outcomes, { stored: 0, socket: 'fails', read: 'fails', embed: 'fails', signOut: 'fails' });
      assert.match(stranger.frames()[1]?.url() ?? '', /^chrome-error:/, 'the page is shown in a frame');
      await context.close();
    } finally {
      neighbour.close().closeAllConnections();
    }
    const answer = await fetch(origin + SIGN_IN_PATH, { headers: { authorization: `Bearer ${token}` } });
    assert.equal(answer.status, 204, 'the sign-in still holds');
  });
};
