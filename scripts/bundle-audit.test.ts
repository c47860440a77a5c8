import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { fetchAdvisories } from './bundle-audit.js';

/** Runs the real npm on a project with two packages, against a registry on loopback that has this answer for audits. */
async function audit(t: TestContext, status: number, answer: object): Promise<string[]> {
  const project = mkdtempSync(join(tmpdir(), 'audit-'));
  const root = { name: 'app', devDependencies: { bundled: '1.0.0', linter: '1.0.0' } };
  const locked = { version: '1.0.0', dev: true };
  const packages = { '': root, 'node_modules/bundled': locked, 'node_modules/linter': locked };
  writeFileSync(join(project, 'package.json'), JSON.stringify(root));
  writeFileSync(join(project, 'package-lock.json'), JSON.stringify({ lockfileVersion: 3, packages }));
  const registry = createServer((request, response) => {
    request.resume();
    response.writeHead(request.method === 'POST' ? status : 404).end(JSON.stringify(answer));
  }).listen(0, '127.0.0.1');
  t.after(() => {
    registry.close();
    rmSync(project, { recursive: true });
  });
  await once(registry, 'listening');
  const url = `http://127.0.0.1:${(registry.address() as AddressInfo).port}`;
  const env = {
    PATH: process.env['PATH'],
    HOME: project,
    npm_config_registry: url,
    npm_config_update_notifier: 'false',
  };
  return fetchAdvisories(project, ['node_modules/bundled'], env);
}

test('audit: reports only the packages in the bundle', async (t) => {
  const advisory = (id: number) => [{ id, title: 'Flaw', url: `u${id}`, severity: 'high', vulnerable_versions: '<2' }];
  assert.deepEqual(await audit(t, 200, { bundled: advisory(1), linter: advisory(2) }), ['bundled (high): Flaw u1']);
});

test('audit: a registry that offers none does not count as "nothing found"', async (t) => {
  await assert.rejects(audit(t, 405, {}), /npm got no audit from its registry: 405/);
});
