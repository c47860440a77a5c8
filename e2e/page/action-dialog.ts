/** The dialog of an action, as a user works it. */
import type { Locator } from 'playwright-core';
import type { Tab } from './tab.js';

export const dialogOf = ({ page }: Tab): Locator => page.locator('dialog:has(.action-form)');

/** Opens the dialog of an action by Ctrl-K. */
export async function propose(tab: Tab, words: string): Promise<Locator> {
  const { page } = tab;
  await page.keyboard.press('Control+k');
  await page.getByRole('dialog').getByRole('combobox').fill(words);
  await page.getByRole('option', { name: words }).first().click();
  await dialogOf(tab).waitFor();
  return dialogOf(tab);
}

/** Presses the dialog's button as soon as its plan is there, and waits for the confirmation. */
export async function confirm(tab: Tab, button: string | RegExp, confirmation: string | RegExp): Promise<void> {
  await dialogOf(tab).getByRole('button', { name: button, exact: true }).click();
  await tab.sees(confirmation, tab.page.getByRole('status'));
}
