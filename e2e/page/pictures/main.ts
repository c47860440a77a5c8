import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Browser } from 'playwright-core';
import { getErrorMessage } from '../../../lib/errors.js';
import { Lab } from '../../lab/lab.js';
import { CHECKOUT } from '../../lab/programs.js';
import { launchBrowser } from '../browser.js';
import { WINDOWS } from '../tab.js';
import { LOOKS, takePictures } from './camera.js';
import { buildScenes, SCENES, viewsIn, type Scene } from './scenes.js';
import { writeSheets } from './sheets.js';

/* `npm run page:pictures`: see ../README.md. Exit code 1 if the page had a fault. */

const FOLDER = join(CHECKOUT, 'pictures');
const HEIGHT_MAX = 2400;
const README = { file: join(CHECKOUT, 'docs/page.png'), scenes: ['broken'], views: ['map'] };

interface Options {
  scenes: Scene[];
  /** Undefined: all of them. */
  views: string[] | undefined;
  lab: string | undefined;
  isForReadme: boolean;
}

function readOptions(): Options {
  const list = { type: 'string', multiple: true } as const;
  const { values } = parseArgs({
    options: { scene: list, view: list, lab: { type: 'string' }, readme: { type: 'boolean', default: false } },
  });
  const { lab, readme: isForReadme } = values;
  const usual = isForReadme ? README : undefined;
  const scenes = chosen('scene', values.scene ?? usual?.scenes, SCENES) ?? [...SCENES];
  const allViews = new Set(scenes.flatMap((scene) => [...viewsIn(scene).keys()]));
  const views = chosen('view', values.view ?? usual?.views, [...allViews]);
  if (lab !== undefined && scenes.length > 1) throw new Error('--lab needs the one --scene that the lab shows');
  if (isForReadme && (scenes.length > 1 || views?.length !== 1))
    throw new Error('--readme takes one scene and one view');
  return { scenes, views, lab, isForReadme };
}

function chosen<Name extends string>(flag: string, given: string[] | undefined, all: readonly Name[]) {
  return given?.map((name) => {
    const found = all.find((each) => each === name);
    if (found === undefined) throw new Error(`--${flag} takes one of ${all.join(', ')}`);
    return found;
  });
}

async function shoot(browser: Browser, { views, isForReadme }: Options, scene: Scene, lab: Lab): Promise<void> {
  const pictures = await takePictures(browser, lab, {
    folder: join(FOLDER, isForReadme ? 'readme' : scene),
    views: new Map([...viewsIn(scene)].filter(([name]) => views?.includes(name) ?? true)),
    looks: isForReadme ? LOOKS.slice(0, 1) : LOOKS,
    heightMax: isForReadme ? WINDOWS.wide.height : HEIGHT_MAX,
    onFault: (fault) => {
      console.error(`fault in the scene ${scene}: ${fault}`);
      process.exitCode = 1;
    },
  });
  if (isForReadme) for (const { file } of pictures) copyFileSync(file, README.file);
  const sheets = views ? [] : await writeSheets(browser, join(FOLDER, scene), pictures);
  console.log([...pictures.map(({ file }) => (isForReadme ? README.file : file)), ...sheets].join('\n'));
}

try {
  const options = readOptions();
  const browser = await launchBrowser();
  try {
    if (options.lab === undefined)
      await buildScenes(options.scenes, (scene, lab) => shoot(browser, options, scene, lab));
    else for (const scene of options.scenes) await shoot(browser, options, scene, Lab.open(options.lab));
  } finally {
    await browser.close();
  }
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
}
