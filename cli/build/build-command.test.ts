import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { loadFiles } from '../../stackfiles/testing/files.js';
import { toBuildCommand } from './build-command.js';

const FILE = `services:
  web:
    build:
      context: -app
      dockerfile_inline: FROM base
      target: last
      args: {TEXT: "a b; $$c"}
      labels: [team=shop]
      secrets: [key, token]
      ssh: [default, git=id]
      additional_contexts: {docs: ../docs, base: "docker-image://b:1"}
      cache_from: ["type=gha,scope=web"]
      cache_to: [type=inline]
      no_cache: true
      no_cache_filter: tests
      pull: true
      network: host
      extra_hosts: {db: 10.0.0.1}
      shm_size: 1g
      ulimits: {nproc: 9, nofile: {soft: 1, hard: 2}}
      entitlements: [network.host]
      privileged: true
secrets: {key: {file: 'a,"b'}, token: {environment: TOKEN}}`;

test('build command: each key becomes a flag, and no secret becomes an argument', () => {
  const build = must(loadFiles({ 'a.yml': FILE }, { toBuild: true, env: { TOKEN: 'hidden' } }).builds[0], 'a build');
  assert.deepEqual(toBuildCommand(build, { tag: 'web:1', platform: 'linux/arm64' }), {
    args: [
      ...['--tag=web:1', '--platform=linux/arm64', '--file=-', '--target=last', '--build-arg=TEXT=a b; $c'],
      ...['--label=team=shop', '--label=swarm-ts.built=true'],
      ...['--secret=id=key,"src=/stack/a,""b"', '--secret=id=token,env=SWARM_BUILD_SECRET_1'],
      ...['--ssh=default', '--ssh=git=/stack/id', '--build-context=base=docker-image://b:1'],
      ...['--build-context=docs=/docs', '--cache-from=type=gha,scope=web', '--cache-to=type=inline'],
      ...['--no-cache-filter=tests', '--network=host', '--add-host=db:10.0.0.1', '--shm-size=1g'],
      ...['--ulimit=nofile=1:2', '--ulimit=nproc=9', '--allow=network.host', '--allow=security.insecure'],
      ...['--no-cache', '--pull', '/stack/-app'],
    ],
    env: { BUILDX_NO_DEFAULT_ATTESTATIONS: '1', SWARM_BUILD_SECRET_1: 'hidden' },
    input: 'FROM base',
  });
});
