/** Templates in specifications, secrets and configs. */
import assert from 'node:assert/strict';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import {
  validateTemplate,
  expandPayload,
  expandTemplate,
  findFirstTemplateIndex,
  type TemplateContext,
} from '../../../model/template/template.js';
import { BUILTINS } from '../../../model/template/functions.js';
import { pick, some, type Target } from '../inputs.js';
import { unlessRefused } from '../refusals.js';

const contextWith = (labels: number): TemplateContext => ({
  Service: {
    ID: 's',
    Name: 'web',
    Labels: Object.fromEntries(Array.from({ length: labels }, (_, i) => [`k${i}`, 'v'])),
  },
  Node: { ID: 'n', Hostname: 'h1', Platform: { Architecture: 'x86_64', OS: 'linux' } },
  Task: { ID: 't', Name: 'web.1.t', Slot: '1' },
});
const [SMALL, LARGE] = [contextWith(3), contextWith(5_000)];
const PAYLOAD = { env: () => '', secret: (name: string) => (name === 'k0' ? 'x' : undefined), config: () => 'c' };
const FUNCTIONS = [...Object.keys(BUILTINS), 'env', 'secret', 'config'];
const OPERANDS = [
  ...['.', '$', '$x', '$x', '$y', '$.Service.Labels', '$.Node', '$.Task.Slot', '$.Service.Labels.constructor'],
  ...['"k0"', '""', '"%s%q"', '"%%"', '`ä`', '"__proto__"', '0', '-1', '1.5', 'true', 'nil'],
];

function manyArguments(random: Random, operand: string): string {
  const count = pick(random, [1, 20, 300, 900]);
  return pick(random, ['print', 'join', 'eq $x', `printf "${'%q'.repeat(count)}"`]) + ` ${operand}`.repeat(count);
}

function anyPipeline(random: Random, depth: number): string {
  if (depth === 0 || random.int(3) === 0) return pick(random, OPERANDS);
  const operand = (): string => (random.int(4) === 0 ? `(${anyPipeline(random, depth - 1)})` : pick(random, OPERANDS));
  if (random.int(30) === 0) return manyArguments(random, operand());
  if (random.int(2) === 0) return `${operand()} | ${pick(random, FUNCTIONS)}`;
  return [pick(random, FUNCTIONS), operand(), ...some(random, 2, operand)].join(' ');
}

function anyNodes(random: Random, depth: number): string {
  const pipeline = (): string => anyPipeline(random, 2);
  const inner = (): string => anyNodes(random, depth - 1);
  const plain = [
    () => pick(random, ['text', ' \n', '{{/* c */}}', '{{- /* c */ -}}']),
    () => `{{${pipeline()}}}`,
    () => `{{- $y ${pick(random, ['=', ':='])} ${pipeline()} -}}`,
  ];
  const nested = [
    () => `{{${pick(random, ['if', 'with', 'range'])} ${pipeline()}}}${inner()}{{else}}${inner()}{{end}}`,
    () => `{{range $k, $v := $.Service.Labels}}${inner()}{{end}}`,
  ];
  return some(random, 3, () => pick(random, depth > 0 ? [...plain, ...nested] : plain)()).join('');
}

export const template: Target = {
  words: [...OPERANDS, ...'()|"`\\ -', '{{', '}}', '{{- ', ' -}}', '/*', '*/', '\\"', '.a', '{{end}}', '{{if 1}}'],
  longBytes: limits.service_spec_bytes_max,
  sample(random) {
    const start = '{{$x := "a€"}}{{$y := 1}}';
    if (random.int(30) > 0) return Buffer.from(start + anyNodes(random, 3)).subarray(0, limits.service_spec_bytes_max);
    // A short template can make a long text, and then work on it many times.
    const doubling = '{{$x = print $x $x}}'.repeat(18) + '{{$y = print $x ""}}';
    const operand = pick(random, ['$x', '$y', '$.Service.Labels']);
    const work = pick(random, [() => manyArguments(random, operand), () => `${pick(random, FUNCTIONS)} ${operand}`])();
    const loop = '{{range $.Service.Labels}}';
    return Buffer.from(`${start}${doubling}${loop}${loop}{{if ${work}}}{{end}}{{end}}{{end}}`);
  },
  check(input, random) {
    const text = input.toString();
    const context = random.int(5) === 0 ? LARGE : SMALL;
    const attempt = <T>(run: () => T): T | undefined => unlessRefused(['INVALID_TEMPLATE'], run);
    attempt(() => validateTemplate(text, 'payload'));
    const result = attempt(() => expandPayload(text, context, PAYLOAD, 'config'));
    assert.ok((result ?? '').length <= limits.template_output_max);
    if (!text.includes('{{')) assert.equal(result, text);
    const value = attempt(() => expandTemplate(text, context));
    if (findFirstTemplateIndex(text) < 0 && value !== undefined) assert.equal(value, text);
    assert.equal(expandTemplate(`a {{- ${JSON.stringify(text)} -}} b`, context), `a${text}b`);
  },
};
