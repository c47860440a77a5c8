import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { must } from './assert.js';
import { DAY, formatRfc3339 } from './clock.js';
import { findTimeZone, type TimeZone } from './time-zone.js';
import { parseZoneFile } from './zone-file.js';
import { zoneFileWith } from './testing/zone-file.js';

/** The year is past, so all versions of Node.js and of tzdata agree about it. */
function assertSameIn2023(read: TimeZone | undefined, name: string): void {
  const [zone, wanted] = [must(read, name), must(findTimeZone(name), name)];
  for (let day = Date.UTC(2023, 0); day < Date.UTC(2024, 0); day += DAY) {
    const step = wanted(day) === wanted(day + DAY) ? DAY : 900_000;
    for (let at = day; at < day + DAY; at += step)
      assert.equal(zone(at) - wanted(at), 0, `${name} at ${formatRfc3339(at)}`);
  }
}

const RULES = {
  'Europe/Vienna': 'CET-1CEST,M3.5.0,M10.5.0/3',
  'Europe/Dublin': 'IST-1GMT0,M10.5.0,M3.5.0/1',
  'America/St_Johns': 'NST3:30NDT,M3.2.0,M11.1.0',
  'America/Santiago': '<-04>4<-03>,M9.1.6/24,M4.1.6/24',
  'Australia/Lord_Howe': '<+1030>-10:30<+11>-11,M10.1.0,M4.1.0',
  'Asia/Jerusalem': 'IST-2IDT,M3.4.4/26,M10.5.0',
  'Asia/Kathmandu': '<+0545>-5:45',
};

test("zone file: the host's files give the same offsets as Node.js", () => {
  for (const name of [...Object.keys(RULES), 'Africa/Casablanca', 'America/Nuuk'])
    assertSameIn2023(parseZoneFile(readFileSync(`/usr/share/zoneinfo/${name}`)), name);
});

test('zone file: after the last listed change, the rule at the end counts', () => {
  for (const [name, rule] of Object.entries(RULES)) assertSameIn2023(parseZoneFile(zoneFileWith(rule)), name);
  const nuuk = must(parseZoneFile(zoneFileWith('<-02>2<-01>,M3.5.0/-1,M10.5.0/0')), 'a zone');
  const change = Date.parse('2025-03-30T01:00:00Z');
  assert.deepEqual([nuuk(change - 1), nuuk(change)], [-7_200_000, -3_600_000]);
});

test('zone file: one that is cut off or damaged never throws', () => {
  const file = readFileSync('/usr/share/zoneinfo/Europe/Vienna');
  for (let at = 0; at < file.length; at++) {
    parseZoneFile(file.subarray(0, at))?.(0);
    parseZoneFile(Buffer.from(file).fill(0xff, at, at + 1))?.(0);
  }
  assert.equal(parseZoneFile(file.subarray(0, 1000)), undefined);
  assert.equal(parseZoneFile(zoneFileWith('EST5EDT,J60,J300')), undefined);
});
