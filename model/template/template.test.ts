import assert from 'node:assert/strict';
import test from 'node:test';
import { hasCode, getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { makeTask } from '../../proto/objects.js';
import {
  validateContainerTemplates,
  validateTemplate,
  expandContainerSpec,
  expandPayload,
  expandTemplate,
  type TemplateContext,
  type TemplateKind,
} from './template.js';

const context: TemplateContext = {
  Service: { ID: 's1', Name: 'web', Labels: { tier: 'front', b: '2' } },
  Node: { ID: 'n1', Hostname: 'host-1', Platform: { Architecture: 'x86_64', OS: 'linux' } },
  Task: { ID: 't1', Name: 'web.3.t1', Slot: '3' },
};
const payload = {
  env: (name: string) => (name === 'MODE' ? 'fast' : ''),
  secret: (target: string) => (target === 'key' ? 'k3y' : undefined),
  config: (target: string) => (target === '/etc/x' ? 'cfg' : undefined),
};
const expand = (text: string): string => expandPayload(text, context, payload, 'config c');

const expansions: [string, string][] = [
  ['plain', 'plain'],
  ['{{.Service.ID}} {{.Service.Name}} {{.Service.Labels.tier}}', 's1 web front'],
  ['{{.Node.ID}}/{{.Node.Hostname}}/{{.Node.Platform.OS}}/{{.Node.Platform.Architecture}}', 'n1/host-1/linux/x86_64'],
  ['{{.Task.ID}} {{.Task.Name}} {{.Task.Slot}}', 't1 web.3.t1 3'],
  ['{{ index .Service.Labels "tier" }}{{ index .Service.Labels "no" }}', 'front'],
  ['{{join "-" .Service.Name .Task.Slot "x"}}', 'web-3-x'],
  ['a {{- .Task.Slot -}} b', 'a3b'],
  ['a {{/* a comment */}}b{{- /* one that trims */ -}} c', 'a bc'],
  ['a {{.Task.Slot\n-}} b {{.Task.Slot  -}}\nc{{/* a comment */\t-}} d', 'a 3b 3cd'],
  ['{{if eq .Task.Slot "1"}}one{{else if eq .Task.Slot "2" "3"}}few{{else}}many{{end}}', 'few'],
  ['{{with .Service}}{{.Name}}{{$.Node.ID}}{{end}}{{with ""}}x{{else}}none{{end}}', 'webn1none'],
  ['{{range $k, $v := .Service.Labels}}{{$k}}={{$v}};{{end}}', 'b=2;tier=front;'],
  ['{{range .Service.Labels}}{{.}},{{end}}', '2,front,'],
  ['{{$x := "a"}}{{if true}}{{$x = "b"}}{{end}}{{$x}}', 'b'],
  ['{{env "MODE"}}{{env "NONE"}} {{secret "key"}} {{config "/etc/x"}}', 'fast k3y cfg'],
  ['{{"key" | secret | printf "%s=%q" "k"}}', 'k="k3y"'],
  [
    '{{(index .Service.Labels "tier") | len}} {{lt 1 2}} {{print 1 "a"}} {{`raw "x"`}} {{"\\n" | len}}',
    '5 true 1a raw "x" 1',
  ],
  ['{{.Service.Labels}}', 'map[b:2 tier:front]'],
  ['{{range nil}}x{{else}}none{{end}} {{len nil}}', 'none 0'],
  ['{{if and nil "a"}}x{{else}}none{{end}} {{and 1 "a"}} {{or "" 0 "b"}} {{"c" | or ""}}', 'none a b c'],
  ['{{and "" (index .Service.Labels 1)}}{{or "first" (index .Service.Labels 1)}}', 'first'],
];
for (const [text, expected] of expansions) {
  test(`template: ${text}`, () => {
    validateTemplate(text, 'payload');
    assert.equal(expand(text), expected);
  });
}

/** Refused when the template is stored. */
const refusals: [string, TemplateKind, string][] = [
  ['{{.Nope}}', 'spec', "expanding hostname failed: template:1:3: can't evaluate field Nope"],
  ['x\n {{.Node.Platform.Arch}}', 'spec', "expanding hostname failed: template:2:4: can't evaluate field Arch"],
  ['{{secret "key"}}', 'spec', 'expanding hostname failed: template:1:3: function "secret" not defined'],
  ['{{nope}}', 'payload', 'expanding hostname failed: template:1:3: function "nope" not defined'],
  ['{{constructor}}', 'spec', 'expanding hostname failed: template:1:3: function "constructor" not defined'],
  ['{{.Task.Slot', 'spec', 'expanding hostname failed: template:1:3: unclosed action'],
  ['{{}}', 'spec', 'expanding hostname failed: template:1:1: missing value for command'],
  ['{{if true}}x', 'spec', 'expanding hostname failed: template:1:3: {{if}} has no {{end}}'],
  ['{{end}}', 'spec', 'expanding hostname failed: template:1:3: unexpected {{end}}'],
  ['{{"a\\q"}}', 'spec', 'expanding hostname failed: template:1:3: malformed string'],
  ['{{.Task.ID "x"}}', 'spec', 'expanding hostname failed: template:1:12: only a function takes arguments'],
  ['{{(print "a"}}', 'spec', 'expanding hostname failed: template:1:3: unclosed left paren'],
  ['{{"a" ; }}', 'spec', 'expanding hostname failed: template:1:7: unexpected character in an action'],
  ['{{$k.}}', 'spec', 'expanding hostname failed: template:1:5: only a function takes arguments'],
  ['{{'.padEnd(200, '('), 'spec', 'expanding hostname failed: template:1:3: unclosed action'],
  [
    `{{${'('.repeat(100)}}}`,
    'spec',
    `expanding hostname failed: template:1:67: nested deeper than ${limits.template_depth_max}`,
  ],
  ['{{if true}}'.repeat(100), 'spec', 'expanding hostname failed: template:1:707: nested deeper than 64'],
];
for (const [text, kind, message] of refusals) {
  test(`template: refused: ${text.slice(0, 40)}`, () => {
    assert.throws(
      () => validateTemplate(text, kind, 'hostname'),
      (error) => hasCode(error, 'INVALID_TEMPLATE') && (assert.equal(getErrorMessage(error), message), true),
    );
  });
}

/** Errors that only appear when a task expands the template. */
const failures: [string, RegExp][] = [
  ['{{.Service.Labels.no}}', /can't evaluate field no$/],
  ['{{secret "other"}}', /secret target not found$/],
  ['{{$x}}', /undefined variable "\$x"$/],
  ['{{$x = 1}}', /undefined variable "\$x"$/],
  ['{{eq 1 "1"}}', /incompatible types for comparison$/],
  ['{{printf "%d %d" 1}}', /too few arguments$/],
  ['{{range "abc"}}{{end}}', /range can't iterate over this value$/],
];
for (const [text, reason] of failures) {
  test(`template: fails for a task: ${text}`, () => assert.throws(() => expand(text), reason));
}

test('template: text that keeps doubling ends at the limit, whatever function it uses', () => {
  const doubling = (call: string): string => `{{$x := "0123456789"}}${`{{$x = ${call}}}`.repeat(40)}`;
  for (const call of ['print $x $x', 'println $x $x', 'printf "%s%v" $x $x', 'printf "%q%q" $x $x', 'join $x $x $x'])
    assert.throws(() => expandTemplate(doubling(call), context), /than the limit/, call);
  const texts = Array.from({ length: 100 }, (_, i) => `{{$x${i} := print $x}}`).join('');
  const many = `{{$x := "0123456789"}}${'{{$x = print $x $x}}'.repeat(16)}${texts}`;
  assert.throws(() => expandTemplate(many, context), /makes more text than the limit/);
});

test('template: one that would take too long to parse is refused', () => {
  const refusal = (text: string): string => {
    try {
      validateTemplate(text, 'payload');
    } catch (error) {
      return getErrorMessage(error);
    }
    return 'accepted';
  };
  assert.match(refusal(`{{${'.Service'.repeat(2000)}}}`), /more than 1000 tokens in one action$/);
  assert.match(refusal('{{1}}'.repeat(60_000)), /more than 50000 tokens in its actions$/);
  assert.equal(refusal('{{1}}'.repeat(50_000)), 'accepted');
});

test('template: output and loops without an end are stopped', () => {
  const labels = Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`l${i}`, 'x'.repeat(1000)]));
  const wide = { ...context, Service: { ...context.Service, Labels: labels } };
  const loops = (body: string): string => `${'{{range $.Service.Labels}}'.repeat(4)}${body}${'{{end}}'.repeat(4)}`;
  assert.throws(() => expandTemplate(loops('{{.}}'), wide), /expands to more than the limit/);
  assert.throws(() => expandTemplate(loops('{{if .}}{{end}}'), wide), /takes too many steps/);
  const many = Object.fromEntries(Array.from({ length: 5000 }, (_, i) => [`l${i}`, 'x']));
  const empty = `{{range .Service.Labels}}{{range $.Service.Labels}}{{end}}{{end}}`;
  assert.throws(
    () => expandTemplate(empty, { ...context, Service: { ...context.Service, Labels: many } }),
    /takes too many steps/,
  );
});

test('template: an error reveals nothing of a payload but names', () => {
  const secret = 'hunter2 {{eq "hunter2" 1}}';
  const told = (() => {
    try {
      return expand(secret);
    } catch (error) {
      return getErrorMessage(error);
    }
  })();
  assert.match(told, /^expanding config c failed/);
  assert.doesNotMatch(told, /hunter2/);
});

const containerSpec = makeTask({
  spec: {
    container_spec: {
      image: '{{.Task.ID}}',
      hostname: '{{.Node.Hostname}}-{{.Task.Slot}}',
      env: ['ID={{.Task.ID}}', 'PLAIN={x}', '{{BARE}}'],
      labels: { l: '{{.Task.ID}}' },
      mounts: [
        {
          type: 'volume',
          source: 'data-{{.Task.Slot}}',
          target: '/{{.Service.Name}}',
          volume_options: {
            labels: { s: '{{.Task.Slot}}' },
            driver_config: { name: 'd', options: { o: '{{.Node.ID}}' } },
          },
        },
      ],
    },
  },
}).spec.container_spec;

test('template: a specification is expanded in the same places as in Docker, and nowhere else', () => {
  const spec = expandContainerSpec(containerSpec, context);
  const [mount] = spec.mounts;
  assert.equal(spec.hostname, 'host-1-3');
  assert.deepEqual(spec.env, ['ID=t1', 'PLAIN={x}', '{{BARE}}']);
  assert.deepEqual([mount?.source, mount?.target], ['data-3', '/web']);
  assert.deepEqual(
    [mount?.volume_options?.labels, mount?.volume_options?.driver_config?.options],
    [{ s: '3' }, { o: 'n1' }],
  );
  assert.deepEqual([spec.image, spec.labels], ['{{.Task.ID}}', { l: '{{.Task.ID}}' }]);
});

test('template: the error for a specification names the invalid template', () => {
  validateContainerTemplates(containerSpec);
  const [mount] = containerSpec.mounts;
  assert.ok(mount);
  const wrong = { ...containerSpec, mounts: [{ ...mount, source: '{{.Task.Nope}}' }] };
  assert.throws(() => validateContainerTemplates(wrong), /^SwarmError: expanding mount source failed/);
});

const withRule = (rule: string) => ({ ...containerSpec, mounts: [], env: ['A=b', `RULE=${rule}`] });

/** A value with the templates of another program, and its result if that differs. */
const foreign: [string, string?][] = [
  ['{{ year }}'],
  ['{{ created_year }}/{{ correspondent }}/{{ title | slugify }}'],
  ['{% if task.id %}{{ task.id }} {{- node.name -}} {% endif %}'],
  ['Host(`{{ normalize .Name }}.example.com`)'],
  ['{{.Name}} {{ .Values.Service.Name }} {{ index .Labels "a.Task.Slot" }}'],
  ['{{ $labels.instance }} is down'],
  ['{{range .Alerts}}{{.}}{{else}}none{{end}}'],
  ['{{{ raw }}} {{#each items}}{{/each}} {{}} {{ "open'],
  ['{{ year }}/{{.Task.Slot}}/{{ month }}', '{{ year }}/3/{{ month }}'],
  ['{{{.Task.Slot}}} {{ {{- .Node.ID }}', '{3} {{n1'],
  ['{{if .Ok}}{{.Task.Slot}}{{else}}-{{end}}', '{{if .Ok}}3{{else}}-{{end}}'],
  ['{{if eq .Task.Slot "3"}}{{if .Ok}}{{ a }}{{end}}{{else}}{{ b }}{{end}}', '{{if .Ok}}{{ a }}{{end}}'],
  ['{{with .Service}}{{.Name}}-{{ year }}{{end}} {{.Name}}', 'web-{{ year }} {{.Name}}'],
  ['{{$n := .Task.Slot}}{{$n}} {{$value}}', '3 {{$value}}'],
  ['{{"{{"}} a }} {{ b }}', '{{ a }} {{ b }}'],
];
for (const [value, expected = value] of foreign) {
  test(`template: that of another program stays text: ${value}`, () => {
    const spec = withRule(value);
    validateContainerTemplates(spec);
    assert.equal(expandContainerSpec(spec, context).env.at(-1), `RULE=${expected}`);
  });
}

test('template: a value that is valid as a whole is expanded as a whole', () => {
  for (const [text, expected] of expansions.filter(([one]) => !/env|secret/.test(one))) {
    assert.equal(expandTemplate(text, context), expected);
  }
  assert.equal(expandTemplate('{{"{{"}} normalize .Name }}', context), '{{ normalize .Name }}');
});

test('template: a slip in one of ours is refused, with the variable and the way to write braces', () => {
  assert.throws(() => validateContainerTemplates(withRule('{{ year }}-{{.Task.Slott}}')), {
    message: `expanding env RULE failed: template:1:14: can't evaluate field Slott. For the text "{{" itself, write {{"{{"}}`,
  });
  const slips = ['{{.task.slot}}', '{{.Taks.Slot}}', '{{Task.Slot}}', '{{.Task.Slot}', '{{ lower .Node.ID }}'];
  for (const slip of [...slips, '{{if .Task.Slot}}x', '{{with .Node}}{{.Name}}{{end}}{{.Task.X}}'])
    assert.throws(() => validateContainerTemplates(withRule(slip)), /expanding env RULE failed/, slip);
});

test('template: one that reads a long text or a large map many times ends at the limit', () => {
  const Labels = Object.fromEntries(Array.from({ length: 5000 }, (_, i) => [`l${i}`, 'x']));
  const large = { ...context, Service: { ...context.Service, Labels } };
  const long = `{{$x := "a€"}}${'{{$x = print $x $x}}'.repeat(18)}`;
  const loop = (body: string): string => `${long}{{range $k, $v := .Service.Labels}}{{if ${body}}}{{end}}{{end}}`;
  for (const body of ['len $x', 'eq $x $x', '$.Service.Labels', 'len $.Service.Labels'])
    assert.throws(() => expandTemplate(loop(body), large), /reads more text than the limit/, body);
  assert.equal(expandTemplate(loop('index $.Service.Labels $k'), large), '');
  assert.throws(() => expandTemplate(loop(`printf "${'%q'.repeat(900)}"${' $x'.repeat(900)}`), large), /reads more/);
});
