/** Stack files as people write them. Each is read as its author means it, or refused with the cause. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { convertProject } from './convert/convert.js';
import { loadFiles, refusal, serviceSpec, web, type Files } from './testing/files.js';

const service = (files: Files, more: Parameters<typeof loadFiles>[1] = {}) =>
  loadFiles(files, more).project.services['web'];

const environment = (keys: string, env: string, more: Parameters<typeof loadFiles>[1] = {}) =>
  service({ 'a.yml': web(keys), '.env': env, 'x.env': env }, more)?.environment;

test('habits: a value of an env file may start with #', () => {
  assert.deepEqual(environment('environment: {A: "$A"}', 'A=#alerts # the channel'), { A: '#alerts' });
  assert.deepEqual(environment('env_file: [{path: x.env}]', 'A=#alerts'), { A: '#alerts' });
});

test('habits: an env file may refer to variables of earlier ones and of the service', () => {
  const files = {
    'a.yml': web('env_file: [{path: a.env}, {path: b.env}], environment: {PORT: 5432}'),
    'a.env': 'HOST=db',
    'b.env': 'URL=pg://$HOST:$PORT',
  };
  const { project, warnings } = loadFiles(files);
  assert.deepEqual(project.services['web']?.environment, { HOST: 'db', PORT: '5432', URL: 'pg://db:5432' });
  assert.deepEqual(warnings, []);
});

test('habits: a password hash stays unchanged in a stack file, as a default and in an env file', () => {
  const keys = 'environment: {A: "$2y$05$ab", B: "${NO:-$2y$05$ab}", C: "$C"}';
  assert.deepEqual(environment(keys, 'C=$2y$05$ab'), { A: '$2y$05$ab', B: '$2y$05$ab', C: '$2y$05$ab' });
});

test('habits: mistakes in .env give warnings, and are errors only if the stack refers to them', () => {
  const env = 'not ok\nA="open\nB=1\nand so on';
  const { project, warnings } = loadFiles({ 'a.yml': web('user: "$B"'), '.env': env });
  assert.equal(project.services['web']?.user, '1');
  assert.deepEqual(warnings, [
    '/stack/.env:2: A: the closing " is missing: A is left out',
    '/stack/.env: left out what is not NAME=value: lines 1, 4',
  ]);
  for (const keys of ['user: "${A:-x}"', 'environment: [A]']) {
    assert.match(
      refusal(() => loadFiles({ 'a.yml': web(keys), '.env': env })),
      /^a\.yml:2:\d+: services\.web\.\w+: \/stack\/\.env:2: A: the closing " is missing$/,
    );
  }
});

test('habits: a value in .env with an unset variable gives a warning where it is used', () => {
  const warnings = (keys: string): string[] => loadFiles({ 'a.yml': web(keys), '.env': 'A=pa$word' }).warnings;
  assert.deepEqual(warnings('user: b'), []);
  assert.deepEqual(warnings('user: "$A"'), [
    '/stack/.env:1: A: the value names "word", not set: write $$ for a dollar sign',
  ]);
});

test('habits: a file mode without its leading zero gives a warning', () => {
  const warnings = (mode: string): string[] =>
    loadFiles({ 'a.yml': `${web(`secrets: [{source: s, mode: ${mode}}]`)}\nsecrets: {s: {external: true}}` }).warnings;
  for (const mode of ['0440', '"440"', '0o440', '288']) assert.deepEqual(warnings(mode), [], mode);
  assert.match(warnings('440').join(), /mode: the number 440 means 0670\. For 440 in octal, write 0440$/);
  for (const mode of ['500', '550', '555', '1777']) assert.match(warnings(mode).join(), /write 0\d+$/, mode);
});

test('habits: the protocol and mode of a port may be in capitals', () => {
  const ports = [{ mode: 'host', target: 53, protocol: 'udp' }];
  assert.deepEqual(service({ 'a.yml': web('ports: [{mode: HOST, target: 53, protocol: UDP}]') })?.ports, ports);
});

test('habits: a port may name the protocol of its application', () => {
  const ports = [{ mode: 'ingress', target: 80, app_protocol: 'http' }];
  assert.deepEqual(service({ 'a.yml': web('ports: [{mode: ingress, target: 80, app_protocol: http}]') })?.ports, ports);
});

test('habits: services and volumes may be called "image" and "build"', () => {
  const text = 'services: {image: {image: b}, build: {image: b}}\nvolumes: {image: , build: }';
  assert.deepEqual(Object.keys(loadFiles({ 'a.yml': text }).project.services), ['build', 'image']);
});

test('habits: a variable or label may be in a list twice, and the last one counts', () => {
  const keys = 'environment: [A=1, B=1, A=1, B=2], labels: [x, x]';
  const { environment, labels } = service({ 'a.yml': web(keys) }) ?? {};
  assert.deepEqual([environment, labels], [{ A: '1', B: '2' }, { x: '' }]);
});

test('habits: a service is also found by its container name and by the aliases of links', () => {
  const text = `services:
  web: {image: b, container_name: shop, links: [db, "db:mysql", "db:cache", "db:two", "none:x"]}
  worker: {image: b, container_name: "not a name", links: ["cache:two"], networks: {default: {aliases: [w, w-1]}}}
  cache: {image: c, network_mode: host, container_name: c}
  db: {image: c, container_name: shop-db, networks: [default, shared]}
  pool: {image: c, container_name: w}
networks: {shared: {external: true}}`;
  const { services } = convertProject(loadFiles({ 'a.yml': text }).project, 'st');
  const aliases = services.map(({ name, task_template: task }) => [name, task?.networks?.map((each) => each.aliases)]);
  assert.deepEqual(Object.fromEntries(aliases), {
    st_cache: [undefined],
    st_db: [['db'], ['db', 'shop-db', 'mysql']],
    st_pool: [['pool']],
    st_web: [['web', 'shop']],
    st_worker: [['w', 'w-1', 'worker']],
  });
});

test('habits: duplicates in a list are ignored', () => {
  const twice = (item: string): string => `[${item}, ${item}]`;
  const lists = {
    cap_add: 'KILL',
    dns: '1.1.1.1',
    dns_search: 'a.b',
    secrets: 's',
    configs: '{source: s, target: /t}',
    tmpfs: '/tmp',
    volumes: '"d:/d"',
  };
  const keys = Object.entries(lists).map(([key, item]) => `${key}: ${twice(item)}`);
  const top = 'volumes: {d: }\nsecrets: {s: {environment: S}}\nconfigs: {s: {environment: S}}';
  const read = service({ 'a.yml': web(`${keys.join(', ')}, networks: {default: {aliases: ${twice('x')}}}`, top) });
  const lengths = (Object.keys(lists) as (keyof typeof lists)[]).map((key) => [key, read?.[key]?.length]);
  assert.deepEqual(Object.fromEntries(lengths), Object.fromEntries(Object.keys(lists).map((key) => [key, 1])));
  assert.deepEqual(read?.networks?.['default']?.aliases, ['x']);
});

test('habits: an empty variable stays empty, and one without a value comes from the environment', () => {
  const keys = 'environment: {EMPTY: "", NONE: , ALSO: "${NO-}"}';
  assert.deepEqual(environment(keys, 'EMPTY=1\nNONE=2\nALSO=3'), { EMPTY: '', NONE: '2', ALSO: '' });
  assert.deepEqual(environment('environment: [EMPTY=, NONE]', 'EMPTY=1\nNONE=2'), { EMPTY: '', NONE: '2' });
});

test('habits: a boolean becomes text', () => {
  const keys = 'environment: {A: true, B: False}, labels: {on: true}';
  assert.deepEqual(environment(keys, ''), { A: 'true', B: 'false' });
  assert.deepEqual(service({ 'a.yml': web(keys) })?.labels, { on: 'true' });
});

test('habits: numbers and booleans may be in quotes, and yes is true', () => {
  const keys = 'tty: "true", privileged: yes, init: "no", healthcheck: {retries: "3"}, deploy: {replicas: "2"}';
  const { tty, privileged, init, healthcheck, deploy } = service({ 'a.yml': web(keys) }) ?? {};
  assert.deepEqual([tty, privileged, init, healthcheck?.retries, deploy?.replicas], [true, true, false, 3, 2]);
});

test('habits: ~ is the home folder, in every path', () => {
  const top = 'secrets: {s: {file: ~/s.txt}}\nconfigs: {c: {file: ./~}}';
  const files = { 'a.yml': web('env_file: ~/x.env, volumes: ["~/d:/d"]', top), '/home/me/x.env': 'A=1' };
  const { services, secrets, configs } = loadFiles(files, { env: { HOME: '/home/me' } }).project;
  assert.deepEqual(services['web']?.environment, { A: '1' });
  assert.equal(services['web'].volumes?.[0]?.source, '/home/me/d');
  assert.deepEqual([secrets['s']?.file, configs['c']?.file], ['/home/me/s.txt', '/stack/~']);
  assert.match(
    refusal(() => loadFiles({ 'a.yml': web('volumes: ["~you/d:/d"]') }, { env: { HOME: '/home/me' } })),
    /"~you\/d": write the whole path of that home folder$/,
  );
});

test('habits: a volume with "o: bind" takes the same paths as a bind mount', () => {
  const device = (opts: string): string | undefined =>
    loadFiles({ 'a.yml': `services: {}\nvolumes: {v: {${opts}}}` }).project.volumes['v']?.driver_opts?.['device'];
  assert.equal(device('driver: local, driver_opts: {type: none, o: bind, device: ./data}'), '/stack/data');
  assert.equal(device('driver_opts: {type: none, o: "ro,bind", device: /data/}'), '/data/');
  assert.equal(device('driver_opts: {type: nfs, o: "addr=nas", device: ":/data"}'), ':/data');
  assert.equal(device('driver: mine, driver_opts: {o: bind, device: data}'), 'data');
});

test('habits: a key without a value is the same as no key', () => {
  const keys = `restart: "\${R:-}", platform: "", ports: , user: , deploy: {replicas: "\${N:-}", resources: , mode: },
    healthcheck: {interval: "\${I:-}"}, pull_policy: , cpuset: , tty: ""`;
  assert.deepEqual(service({ 'a.yml': web(keys, 'volumes:\nnetworks:') }), {
    healthcheck: {},
    image: 'b',
  });
});

test('habits: SELinux options of volumes are accepted, with a warning', () => {
  const keys = 'volumes: ["v:/v:roz", "/b:/b:rw,Z", {type: bind, source: /c, target: /c, bind: {selinux: z}}]';
  const { project, warnings } = loadFiles({ 'a.yml': web(keys, 'volumes: {v: }') });
  assert.deepEqual(project.services['web']?.volumes, [
    { type: 'volume', source: 'v', target: '/v', read_only: true },
    { type: 'bind', source: '/b', target: '/b' },
    { type: 'bind', source: '/c', target: '/c', bind: {} },
  ]);
  assert.deepEqual(warnings, [
    'The options "z" and "Z" of volumes have no effect in a stack: folders of the nodes keep their SELinux labels.',
  ]);
});

test('habits: redundant values are accepted', () => {
  for (const policy of ['missing', 'build', 'daily', 'weekly', 'every_1d12h'])
    assert.equal(service({ 'a.yml': web(`pull_policy: ${policy}`) })?.pull_policy, policy);
  const keys = (condition: string): string => web(`deploy: {restart_policy: {condition: ${condition}}}`);
  for (const [written, meant] of [
    ['always', 'any'],
    ['unless-stopped', 'any'],
    ['no', 'none'],
  ] as const) {
    const { project, warnings } = loadFiles({ 'a.yml': keys(written) });
    assert.equal(project.services['web']?.deploy?.restart_policy?.condition, meant);
    assert.deepEqual(warnings, []);
  }
});

test('habits: paths and ports are printed as Docker prints them', () => {
  const web1 = service({ 'a.yml': web('expose: [3000, "4000"], volumes: ["./site/:/site", "/abs/:/abs", ".:/here"]') });
  assert.deepEqual(web1?.expose, ['3000', '4000']);
  assert.deepEqual(
    web1.volumes?.map(({ source }) => source),
    ['/stack/site', '/abs/', '/stack'],
  );
});

test('habits: a service without an image is printed, but cannot be deployed', () => {
  const files = { 'a.yml': 'services:\n  web:\n    build: .\n' };
  assert.deepEqual(service(files)?.build, { context: '.' });
  assert.equal(
    refusal(() => loadFiles(files, { toDeploy: true })),
    'a.yml:3:5: services.web: its image must be built: use "swarm stack deploy --build", or write "image: NAME"',
  );
});

test('habits: all mistakes are reported at once, without problems that only follow from them', () => {
  const text = `services:
  web: {image: b, hostnam: x, volumes: ["data:/d"], secrets: [key], networks: [front], env_file: gone.env}
  old: {build: .}
  bad: {image: 5, user: "\${MUST:?be given}", depends_on: [web]}
networks: {default: {driver: ipvlan}, front: 5}
volumes: {data: {drivr: x}}
secrets: {key: {file: gone.txt}}
`;
  assert.deepEqual(refusal(() => loadFiles({ 'a.yml': text }, { toDeploy: true })).split('\n'), [
    'a.yml:2:19: services.web: unknown key "hostnam": did you mean "hostname"?',
    'a.yml:2:98: services.web.env_file: cannot read gone.env: no such file',
    'a.yml:3:9: services.old: its image must be built: use "swarm stack deploy --build", or write "image: NAME"',
    'a.yml:4:16: services.bad.image must be text, not the number 5 (to mean text, quote it)',
    'a.yml:4:26: services.bad.user: required variable MUST is missing a value: be given',
    'a.yml:5:22: networks.default.driver: "ipvlan" is unsupported: networks of a stack span its nodes: only "overlay"',
    'a.yml:5:46: networks.front must be a mapping, not the number 5 (to mean text, quote it)',
    'a.yml:6:18: volumes.data: unknown key "drivr": did you mean "driver"?',
    'a.yml:7:17: secrets.key.file: cannot read /stack/gone.txt: no such file',
  ]);
});

const causes: [title: string, text: string, problem: string][] = [
  [
    'a no-break space',
    'services:\n  web:\n    image:\u00a0b\n    tty: true',
    'a.yml:3:11: a no-break space (U+00A0) is here, which YAML does not treat as white space: write a plain space',
  ],
  [
    'a no-break space before a key',
    'services:\n  web:\n    image: b\n    \u00a0tty: true',
    'a.yml:4:5: services.web: unknown key "\\xa0tty": did you mean "tty"?',
  ],
  [
    'a schedule without quotes',
    'services:\n  web:\n    deploy:\n      x-schedule: */5 * * * *',
    'a.yml:4:19: a value that begins with "*" needs quotes',
  ],
  [
    'a named schedule without quotes',
    'services:\n  web:\n    deploy:\n      x-schedule: @daily',
    'a.yml:4:19: a value that begins with "@" needs quotes',
  ],
  [
    'no space behind a colon',
    'services:\n  web:\n    image:nginx\n    tty: true',
    'a.yml:3:5: a space is required between "image:" and its value',
  ],
  [
    'no space behind the only colon',
    'services:\n  web:\n    image:nginx',
    'a.yml:3:5: services.web must be a mapping, not the text "image:nginx" (a space must follow the colon)',
  ],
  [
    'a time without a unit',
    web('healthcheck: {interval: 30, timeout: "5"}'),
    'a.yml:2:42: services.web.healthcheck.interval: 30 has no unit: write 30s for seconds\n' +
      'a.yml:2:55: services.web.healthcheck.timeout: 5 has no unit: write 5s for seconds',
  ],
  ['tabs', 'services:\n\tweb:\n\t\timage: b\n\t\ttty: true', 'a.yml:2:1: Tabs are not allowed as indentation'],
  ['control characters', web('"\u001b[31m": 1'), 'a.yml:2:18: services.web: unknown key "\\x1b[31m"'],
];
for (const [title, text, problem] of causes) {
  test(`habits: the cause is named: ${title}`, () => {
    assert.equal(
      refusal(() => loadFiles({ 'a.yml': text })),
      problem,
    );
  });
}

test('habits: repeated mistakes are reported once, and only the first of many', () => {
  const services = (count: number, keys: (index: number) => string): string =>
    `services:\n${Array.from({ length: count }, (_, i) => `  s${i}: {image: b, ${keys(i)}}`).join('\n')}`;
  assert.equal(
    refusal(() => loadFiles({ 'a.yml': services(30, () => 'usr: x') })),
    'a.yml:2:18: services.s0: unknown key "usr": did you mean "user"? (and 29 more like this)',
  );
  const told = refusal(() => loadFiles({ 'a.yml': services(30, (i) => `key${i}: x`) })).split('\n');
  assert.deepEqual([told.length, told.at(-1)], [21, 'a.yml: 10 more problems']);
});

test('habits: a file that is nested too deeply is refused without a crash', () => {
  const deep = 'a.yml:1:66: nested deeper than 64';
  assert.equal(
    refusal(() => loadFiles({ 'a.yml': '['.repeat(50_000) })),
    deep,
  );
});

test('habits: an empty entrypoint turns off that of the image, and a key without a value does not', () => {
  const commandOf = (value: string): string[] =>
    serviceSpec(loadFiles({ 'a.yml': web(`entrypoint: ${value}`) })).task_template.container_spec.command;
  assert.deepEqual(['[]', '""', '[""]', 'null'].map(commandOf), [[''], [''], [''], []]);
});

test('habits: an IPv6 subnet counts only with enable_ipv6, and a name server in a subnet gets a warning', () => {
  const loadWith = (ipv6: boolean, dns: string) => {
    const top = `networks: {default: {enable_ipv6: ${ipv6}, ipam: {config: [{subnet: 10.9.0.0/24}, {subnet: "fd00::/64"}]}}}`;
    return loadFiles({ 'a.yml': web(`dns: ${dns}`, top) });
  };
  const [off, on] = [loadWith(false, '10.9.0.254'), loadWith(true, '10.8.0.1')];
  const counts = [off, on].map(({ project }) => convertProject(project, 'st').networks[0]?.spec.ipam?.configs?.length);
  assert.deepEqual([counts, on.warnings], [[1, 2], []]);
  assert.match(off.warnings.join(), /^a\.yml:2:\d+: "dns" of web has an address of the network default/);
});
