/** Takes the pictures of one scene. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { getErrorMessage } from '../../../lib/errors.js';
import type { Lab } from '../../lab/lab.js';
import { Site } from '../site.js';
import { WINDOWS, type Look, type Tab } from '../tab.js';

export const LOOKS: readonly Look[] = [
  { width: 'wide', colours: 'light' },
  { width: 'wide', colours: 'dark' },
  { width: 'narrow', colours: 'light' },
  { width: 'narrow', colours: 'dark' },
];

export interface Picture {
  view: string;
  look: Look;
  file: string;
}

export interface Shoot {
  folder: string;
  /** The paths of the views, by their names. */
  views: ReadonlyMap<string, string>;
  looks: readonly Look[];
  /** Longer views are cut off. */
  heightMax: number;
  /** A fault does not end the work: its picture may explain it. */
  onFault: (fault: string) => void;
}

const PATIENCE = 60_000;
/** A stream has no end to wait for. Its first lines arrive in this time. */
const STREAMS_MS = 500;

export async function takePictures(browser: Browser, lab: Lab, shoot: Shoot): Promise<Picture[]> {
  const { folder, views, looks, heightMax, onFault } = shoot;
  mkdirSync(folder, { recursive: true });
  const site = new Site(browser, lab.controlSocket('h1'));
  try {
    const tab = await site.tab({ patience: PATIENCE, onFault: ({ message }) => onFault(message) });
    const pictures: Picture[] = [];
    for (const [view, path] of views) {
      try {
        await tab.open(path);
        await tab.page.waitForTimeout(STREAMS_MS);
        for (const look of looks) {
          const file = join(folder, `${view}-${nameOf(look)}.png`);
          await takePicture(tab, look, heightMax, file);
          pictures.push({ view, look, file });
        }
      } catch (error) {
        onFault(`${path}: ${getErrorMessage(error)}`);
      }
    }
    await tab.close();
    return pictures;
  } finally {
    await site.process.stop();
  }
}

export const nameOf = ({ width, colours }: Look): string => `${width}-${colours}`;

/** The window grows to the height of the view, so that the navigation stands where a user sees it. */
async function takePicture(tab: Tab, look: Look, heightMax: number, path: string): Promise<void> {
  await tab.setLook(look);
  const height = await tab.page.evaluate<number>('document.documentElement.scrollHeight');
  await tab.page.setViewportSize({ width: WINDOWS[look.width].width, height: Math.min(height, heightMax) });
  await tab.settled();
  await tab.page.screenshot({ path });
}
