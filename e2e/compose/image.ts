import { join } from 'node:path';
import type { Image } from '../images/image.js';
import { file, folder, layerOf, text } from '../images/layer.js';
import { base, UID } from '../images/programs.js';
import { CHECKOUT } from '../lab/programs.js';

const CALLER = '#!/bin/sh\necho\necho "$REMOTE_ADDR" | sed "s/.*://; s/]//"\n';

/** Returns the image `probe`, and `probe-defaults`, which also sets all that a service can inherit from an image. */
export async function buildImages(): Promise<Image[]> {
  const layers = [
    await layerOf([
      ...(await base({ name: 'app', home: 'home/app', mode: 0o755 })),
      file('usr/local/bin/program', join(CHECKOUT, 'e2e/compose/program.sh'), 0o755),
      file('usr/local/lib/probes.sh', join(CHECKOUT, 'e2e/compose/probes.sh')),
      text('usr/local/cgi-bin/caller', CALLER, 0o755),
      folder('seeded', 0o750, UID),
      text('seeded/readme', 'from the image'),
      folder('declared', 0o755, UID),
    ]),
  ];
  const common = { Entrypoint: ['program'], Env: ['PATH=/usr/local/bin:/bin'] };
  const defaults = {
    Cmd: ['from-image'],
    Env: [...common.Env, 'KEPT=image', 'REPLACED=image', 'UNSET=image'],
    User: 'app',
    WorkingDir: '/home/app',
    Volumes: { '/declared': {} },
    StopSignal: 'SIGQUIT',
  };
  return [
    { name: 'probe', config: common, layers },
    { name: 'probe-defaults', config: { ...common, ...defaults }, layers },
  ];
}
