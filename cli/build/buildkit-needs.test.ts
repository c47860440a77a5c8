import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import type { ServiceBuild } from '../../stackfiles/builds.js';
import { findBuildKitNeed, findDockerfileNeed } from './buildkit-needs.js';

test('what the classic builder gets wrong is found, with its line', () => {
  const needs = {
    'RUN cat >/app.conf <<END\nport=1\nEND': 'the heredoc in line 2',
    'run <<-"END" sh\r\n\ttrue\r\n\tEND\r\n': 'the heredoc in line 2',
    "RUN true && \\\n# a comment\n\n  cat 3<< 'END'\nEND": 'the heredoc in line 2',
    'USER app\nONBUILD COPY a <<\\b /c/\ntext\nb': 'the heredoc in line 3',
    'RUN --mount=type=cache,target=/c true': 'RUN --mount in line 2',
    'COPY --chown=1 \\\n --exclude=*.key . /': 'COPY --exclude in line 2',
    'ADD --checksum=sha256:00 https://example.com/a /': 'ADD --checksum in line 2',
    'ADD https://example.com/a.git#v1 /a': 'the git repository in line 2',
    'ADD ["git@example.com:a/b", "/a"]': 'the git repository in line 2',
    'ARG A=1 TARGETARCH': 'TARGETARCH in line 2',
    'FROM --platform=${BUILDPLATFORM} golang': 'BUILDPLATFORM in line 2',
  };
  for (const [text, need] of Object.entries(needs))
    assert.equal(findDockerfileNeed(`FROM busybox\n${text}`, {}), `${need} of its Dockerfile`, text);
  assert.match(findDockerfileNeed('# escape=`\nFROM a\nCOPY `\n--parents a/b /', {}) ?? '', /--parents in line 3/);
  assert.match(findDockerfileNeed('# check=skip=all\n#syntax = acme/frontend\nFROM a', {}) ?? '', /# syntax/);
});

test('what both builders do alike needs no BuildKit', () => {
  const text = `# syntax=docker/dockerfile:1
    # RUN cat <<END
    FROM --platform=linux/amd64 busybox AS base
    # syntax=acme/frontend
    ARG TARGETOS=linux
    ARG TARGETARCH
    RUN echo $((1 << 2)) "<<END" <<<text --mount=a && git clone https://example.com/a.git
    COPY --from=a --chown=1 --link /a /b
    ADD https://example.com/a.git/archive.tar /
    HEALTHCHECK --interval=1s CMD true
    FROM base AS test
    RUN --network=none true`;
  const args = { TARGETARCH: 'arm64' };
  assert.equal(findDockerfileNeed(text, { args, target: 'base' }), undefined);
  assert.match(findDockerfileNeed(text, { args, target: 'test' }) ?? '', /^RUN --network/);
});

test('keys, a remote context, and the files of a context can need BuildKit', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'swarm-needs-'));
  const find = (more: Partial<ServiceBuild> = {}): string =>
    findBuildKitNeed({ service: 'web', imageNames: [], context: folder.path, secrets: [], constraints: [], ...more }) ??
    '';
  assert.equal(find({ privileged: false, ssh: {} }), '');
  assert.equal(find({ ssh: { default: '' } }), 'its key "ssh"');
  assert.match(find({ context: 'https://example.com/a.git' }), /remote/);
  assert.equal(find({ context: 'https://example.com/a.git', dockerfile_inline: 'FROM a' }), '');
  writeFileSync(join(folder.path, 'dockerfile'), 'ARG TARGETOS');
  assert.match(find(), /^TARGETOS/);
  writeFileSync(join(folder.path, 'web.dockerignore'), '.env');
  assert.equal(find({ dockerfile: join(folder.path, 'web') }), 'the file web.dockerignore');
});
