import assert from 'node:assert/strict';
import test from 'node:test';
import { createIgnoreMatcher, isFileCopied } from './context-files.js';
import { findDockerfileInputs, replaceImages } from './dockerfile.js';

const listImages = (text: string, build = {}): string =>
  findDockerfileInputs(text, build)
    .images.map(({ image }) => image)
    .join(' ');

test('a Dockerfile names the images of the stages that its target needs', () => {
  for (const [text, images] of Object.entries({
    '\uFEFFfrom --platform=$BUILDPLATFORM \\ \r\n# FROM c\r\n\t"a:1" as B\r\nFROM b\r\n': 'a:1',
    'FROM node AS node\nFROM unused\nFROM scratch\nCOPY --link --from=0 a b': 'node',
    'FROM a\nRUN --mount=type=cache,target=/c --mount=target=/b,from=b:2,rw true --from=c': 'a b:2',
    'ARG V="1" EMPTY\nARG BASE=a:${V}\nFROM ${EMPTY}${BASE}\nARG V=2\nCOPY --from=${NONE:-b} a b': 'a:1 b',
    'FROM a AS x-arm64\nFROM b AS x-amd64\nFROM x-$TARGETARCH': 'a b',
    'FROM a\nRUN python <<-"END" && cat <<MORE\nfrom os import path\n\tEND\nFROM c\nMORE': 'a',
    'FROM a\nRUN echo "x <<END y"\nFROM b': 'b',
    '# escape=`\nFROM ac`\nme\nONBUILD COPY --from=b a b': 'acme',
  }))
    assert.equal(listImages(text), images, text);
  const text = 'ARG BASE=a\nFROM $BASE AS first\nFROM b';
  assert.equal(listImages(text, { target: 'First', args: { BASE: 'c' } }), 'c');
});

test('only the names of images are replaced, and no line moves', () => {
  const replaceAll = (text: string): string | undefined =>
    replaceImages(
      text,
      findDockerfileInputs(text, {}).images.map((item) => [item, 'new:1']),
    );
  assert.equal(
    replaceAll('FROM \\\r\n# a\r\n a AS a2\r\nRUN --mount=from=ab,dst=/a --mount=dst=/b,from=a echo a from=a\r\n'),
    'FROM \\\r\n# a\r\n new:1 AS a2\r\nRUN --mount=from=new:1,dst=/a --mount=dst=/b,from=new:1 echo a from=a\r\n',
  );
  assert.equal(replaceAll('FROM ac\\\nme\nRUN echo acme'), undefined);
});

test('a file of the context is copied if a source covers it', () => {
  const copies = (line: string): boolean =>
    isFileCopied(findDockerfileInputs(`FROM a\n${line}`, {}).sources, 'web/.env');
  const copying = [
    'COPY . .',
    'ADD --chown=1 ./web/ /',
    'COPY ["a b", "web/.env*", "/"]',
    'RUN --mount=target=/a make',
  ];
  const others = ['COPY web/src .', 'COPY a web', 'COPY --from=b . .', 'RUN --mount=type=cache,target=/a make'];
  assert.deepEqual([...copying, ...others].filter(copies), copying);
});

test("an ignore file has Docker's rules, and a folder is ignored only with all that may be in it", () => {
  for (const [rules, isFileIgnored, isFolderIgnored] of [
    ['\uFEFF /media/ \r\n', true, true],
    ['./media/c++ (old)', true, true],
    ['*\n!src', true, true],
    ['!media/**/a\nmedia/*', true, true],
    ['**/c++*', true, true],
    ['c++ (old)', false, false],
    ['Media\n#media', false, false],
    ['media\n!media/c*', false, false],
    ['media/*/*', false, true],
    ['media/*/*.psd', false, false],
    ['media\n!**/.keep', true, false],
    ['media\n! /media/*/src', true, false],
    ['media\n[', false, false],
  ] as const) {
    const matches = createIgnoreMatcher(rules);
    const found = [false, true].map((isFolder) => matches('media/c++ (old)', isFolder));
    assert.deepEqual(found, [isFileIgnored, isFolderIgnored], rules);
  }
});
