/** Implements the interface through which the host checks (`swarm check`) read this host. */
import { existsSync, readFileSync } from 'node:fs';
import type { Clock } from '../lib/clock.js';
import { readFreeBytes, isReadOnly } from '../lib/disk.js';
import { EngineClient } from '../engine/client.js';
import type { runHelper } from './run-program.js';
import type { HostView } from './check.js';
import { readPackaging } from './distributions.js';

const ENGINE_TIMEOUT_MS = 5_000;
/** Folders of administration programs. Not every user has them in PATH. */
const PATH = 'PATH=/usr/local/sbin:/usr/sbin:/sbin:/usr/local/bin:/usr/bin:/bin';
const NOT_FOUND = 127; // exit code of env(1)

export function createHostView(runProgram: typeof runHelper, engineAddress: string, clock: Clock): HostView {
  return {
    clock,
    node: {
      version: process.versions.node,
      path: process.execPath,
      hasSharedOpenssl: process.config.variables.node_shared_openssl,
    },
    packaging: readPackaging(),
    run: async (program, args, input = '') => {
      const { code, output } = await runProgram('/usr/bin/env', [PATH, program, ...args], input);
      return { code: code === NOT_FOUND ? undefined : code, output };
    },
    fetchFromEngine: async (path) => new EngineClient(engineAddress, { timeout: ENGINE_TIMEOUT_MS }).get(path),
    read: (path) => (existsSync(path) ? readFileSync(path, 'utf8').trim() : undefined),
    freeBytes: readFreeBytes,
    isReadOnly,
  };
}
