/** Archives in the form of nodejs.org, and a mirror on loopback that serves them. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { packPackage } from '../archive.js';
import { computeSha256, type NodejsPlatform } from '../runtime/archives.js';

export interface Published {
  name: string;
  /** On a mirror. */
  path: string;
  data: Buffer;
  sum: string;
}

/** A `node` that only tells its version. */
export const fakeNode = (version: string): Buffer => Buffer.from(`#!/bin/sh\necho v${version}\n`);

export async function publish(version: string, platform: NodejsPlatform, node = fakeNode(version)): Promise<Published> {
  const top = `node-v${version}-${platform}`;
  const files = new Map([
    ['LICENSE', Buffer.from('the licence of Node.js')],
    ['bin/node', node],
  ]);
  const data = await packPackage(files, top);
  return { name: `${top}.tar.gz`, path: `v${version}/${top}.tar.gz`, data, sum: computeSha256(data) };
}

export const listOf = (archives: readonly Published[]): string =>
  archives.map(({ sum, name }) => `${sum}  ${name}\n`).join('');

/** Serves `files` by their paths, and notes each request. It never answers for a path with the content undefined. */
export async function serveMirror(t: TestContext, files: ReadonlyMap<string, Buffer | string | undefined>) {
  const asked: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    const path = url.replace('/dist/', '');
    asked.push(path);
    if (!files.has(path)) response.writeHead(404).end();
    else if (files.get(path) !== undefined) response.end(files.get(path));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/dist`, asked, server };
}

export function folderFor(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'nodejs with space-'));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}
