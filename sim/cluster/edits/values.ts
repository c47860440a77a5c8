/** Invents values for the forms of the schema. Many are refused by the readers, and the caller then tries again. */
import { listAlternatives, type ValueForm, type ScalarForm } from '../../../stackfiles/schema/form.js';
import type { Dice } from '../../dice.js';
import { VAULT } from '../users/specs.js';

export const IMAGES = ['app:1', 'app:2'];

/** For keys whose form does not tell what they mean, by the end of their path. The names are those of `shop.ts`. */
const BY_KEY: readonly [RegExp, readonly unknown[]][] = [
  [/\.image$/, IMAGES],
  [/\.depends_on$/, ['db', 'web', 'init', 'web-pre-deploy']],
  [/\.networks$/, ['default', 'back']],
  [/\.secrets(\.[^.]+\.source)?$/, ['token']],
  [/\.configs(\.[^.]+\.source)?$/, ['settings']],
  [/\.volumes$/, ['data:/data', 'data:/a:ro', '/a', '/srv:/srv:ro']],
  [/\.volumes\.[^.]+\.source$/, ['data', '/srv']],
  [/\.(volumes\.[^.]+\.target|devices(\.[^.]+\.(source|target))?|path)$/, ['/a', '/b']],
  [/\.permissions$/, ['r', 'rw']],
  [/\.[ug]id$/, ['0', '1000']],
  [/\.capabilities$/, ['gpu']],
  [/\.x-autoscale\.max$/, [2, 3]],
  [/\.x-quorum$/, ['a', 'b']],
  [/\.x-on-loss\.(after|max_age)$/, ['5m', '1h']],
  [/\.x-backup\.to$/, [VAULT]],
  [/\.x-backup\.max_log_size$/, ['1G', '2G']],
  [/\.x-backup\.service$/, ['db']],
  [/\.x-backup\.(max_pause|timeout)$/, ['5m', '1h']],
  [/\.x-backup\.max_freeze$/, ['1s', '5s']],
  [/\.x-route(\.[^.]+)?\.timeout$/, ['90s', '15m']],
  [/\.x-route(\.[^.]+)?\.rate$/, ['10/s', '600/m']],
  [/\.x-route(\.[^.]+)?\.allow(\.[^.]+)?$/, ['10.1.0.0/16', '192.0.2.7']],
  [/\.x-(route|ready)(\.[^.]+)?\.port$/, [80, 81]],
  [/\.constraints$/, ['node.role==manager', 'node.role==worker', 'node.hostname!=h3']],
  [/\.ports$/, ['8080:80', '8081:81', 80, '53:53/udp']],
  [/\.x-route$/, ['a.internal:80', 'b.internal:81', 'shop.internal:81', 'shop.internal:80/api']],
  [/\.host$/, ['a.internal', 'shop.internal']],
  [/\.redirect$/, ['a.internal', 'https://b.internal']],
  [/\.(dns|host_ip|gateway)$/, ['192.0.2.1', '10.99.0.1']],
  [/\.(subnet|ip_range)$/, ['10.99.0.0/24']],
  [/\.extra_hosts/, ['a=192.0.2.9', '192.0.2.9']],
  [/\.cap_(add|drop)$/, ['NET_ADMIN', 'ALL']],
  [/\.security_opt$/, ['no-new-privileges:true']],
  [/\.stop_signal$/, ['SIGINT']],
  [/\.spread$/, ['node.labels.zone']],
  [/\.platform$/, ['linux/amd64']],
  [/\.device_cgroup_rules$/, ['c 1:3 mr']],
  [/\.ulimits$/, ['nofile']],
];

/** By what the reference calls a value. */
const BY_FORM: Readonly<Record<string, readonly unknown[]>> = {
  duration: ['0s', '1s', '3s'],
  size: ['32M', '64M'],
  number: [0.1, 0.5],
  percentage: [20, 50],
  port: [80, 81, 8080],
  schedule: ['@yearly', '@monthly'],
  '`NAME=VALUE`': ['a=1', 'b=2'],
};
const TEXTS = ['a', 'b', '/a', '/b', '1000', 'a=1'];

/** Keys that a mapping needs, although its form does not require them. One of the sets is chosen. */
const NEEDED: readonly [RegExp, readonly object[]][] = [
  [/\.x-autoscale$/, [{ max: 4, cpu: '70%' }]],
  [
    /\.x-backup$/,
    [
      { to: VAULT, method: 'stop' },
      { to: VAULT, method: 'dump', dump: 'a', load: 'b' },
      { to: VAULT, method: 'postgres' },
      { to: VAULT, method: 'freeze' },
    ],
  ],
  [/\.x-ready$/, [{ path: '/ready', port: 80 }, { command: 'a' }]],
  [/\.x-route(\.[^.]+)?$/, [{}, { port: 80 }]],
  [/^services\..*\.volumes\.[^.]+$/, [{}, { type: 'bind', source: '/srv' }]],
  [/\.reservations\.devices\.[^.]+$/, [{ capabilities: ['gpu'] }]],
  [/\.ipam\.config\.[^.]+$/, [{ subnet: '10.99.0.0/24' }]],
];

const samplesAt = (path: string): readonly unknown[] | undefined => BY_KEY.find(([end]) => end.test(path))?.[1];

function scalarOf({ shown, numbers }: ScalarForm, path: string, dice: Dice): unknown {
  if (typeof shown !== 'string') return dice.pick(shown);
  return dice.pick(samplesAt(path) ?? BY_FORM[shown] ?? (numbers ? [0, 1, 2, 3] : TEXTS));
}

/** Returns a key for a mapping whose keys the user chooses. */
export const nameIn = (path: string, dice: Dice): string => String(dice.pick(samplesAt(path) ?? ['a', 'b']));

/** Returns a mapping with only the keys that it must have. */
export function leastOf(form: ValueForm, path: string, dice: Dice): Record<string, unknown> {
  const required = Object.entries(form.kind === 'record' ? form.fields : {}).filter(([, field]) => field.isRequired);
  const invented = required.map(([name, field]) => [name, invent(field.form, `${path}.${name}`, dice)] as const);
  const sets = NEEDED.find(([end]) => end.test(path))?.[1];
  return { ...Object.fromEntries(invented), ...(sets && dice.pick(sets)) };
}

export function invent(either: ValueForm, path: string, dice: Dice): unknown {
  const form = dice.pick(listAlternatives(either));
  switch (form.kind) {
    case 'scalar':
      return scalarOf(form, path, dice);
    case 'list':
      return Array.from({ length: dice.between(1, 2) }, () =>
        invent(form.item, form.item.kind === 'record' ? `${path}.*` : path, dice),
      );
    case 'map':
      return { [nameIn(path, dice)]: invent(form.value, `${path}.*`, dice) };
    case 'record': {
      const some = Object.entries(form.fields).filter(([, { form }]) => form.kind !== 'refused' && dice.chance(400));
      const more = some.map(([name, field]) => [name, invent(field.form, `${path}.${name}`, dice)] as const);
      return { ...leastOf(form, path, dice), ...Object.fromEntries(more) };
    }
    case 'anything':
      return dice.pick(TEXTS);
    case 'empty':
    case 'refused':
      return null;
  }
}
