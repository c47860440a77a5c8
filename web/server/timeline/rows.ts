import * as v from 'valibot';
import { limits } from '../../../lib/limits.js';
import { KINDS } from '../../../model/timeline/kinds.js';
import { SERIES_KINDS } from '../../../model/usage/history.js';
import type { TimelineCalls } from '../../protocol/timeline.js';
import { live, query, type Rows } from '../row.js';
import { suspectsOf } from './before.js';
import { chartsOf } from './charts.js';
import { tellStory } from './story.js';

const text = v.pipe(v.string(), v.maxLength(512));
const range = { since: text, until: text };
const time = v.pipe(v.number(), v.minValue(0), v.maxValue(Date.UTC(9999, 0)));
const most = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(limits.page_happenings_max));

/** A fixed interval, since the usage history gets one point a minute, whatever changes in the cluster. */
const CHARTS_PACE = { least: 15_000, most: 15_000 };

export const timelineRows: Rows<TimelineCalls> = {
  'timeline.story': {
    role: 'view',
    request: v.object({ subject: text, kind: v.picklist([...KINDS, 'edits', '']), ...range, most }),
    serve: tellStory,
  },
  'timeline.before': query('view', v.object({ id: text, time, service: text, stack: text, node: text }), suspectsOf),
  'timeline.charts': live(
    'view',
    v.object({ kind: v.picklist([...SERIES_KINDS, '']), name: text, ...range }),
    chartsOf,
    CHARTS_PACE,
  ),
};
