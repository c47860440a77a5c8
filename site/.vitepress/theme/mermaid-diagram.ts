import mermaidUrl from '@mermaid-js/tiny/dist/mermaid.tiny.js?url';
import { useData } from 'vitepress';
import { defineComponent, h, onMounted, ref, watch } from 'vue';

/** What we use of Mermaid. Its small build has no types. */
interface Mermaid {
  initialize(config: { startOnLoad: boolean; theme: 'dark' | 'neutral'; flowchart: Record<string, number> }): void;
  render(id: string, source: string): Promise<{ svg: string }>;
}

/** Its script defines this global. */
declare const mermaid: Mermaid;

let loading: Promise<Mermaid> | undefined;
let drawings = 0;

/** Mermaid has 2.5 MB, so only a page with a diagram loads it. */
function loadMermaid(): Promise<Mermaid> {
  return (loading ??= new Promise((resolve, reject) => {
    const onload = () => resolve(mermaid);
    document.head.append(Object.assign(document.createElement('script'), { src: mermaidUrl, onload, onerror: reject }));
  }));
}

/** Shows a diagram, and its source until it is drawn. */
export const MermaidDiagram = defineComponent({
  props: { source: { type: String, required: true } },
  setup(props) {
    const { isDark } = useData();
    const svg = ref<string>();
    const draw = async () => {
      const mermaid = await loadMermaid();
      mermaid.initialize({
        startOnLoad: false,
        theme: isDark.value ? 'dark' : 'neutral',
        flowchart: { nodeSpacing: 20, rankSpacing: 35, padding: 8 },
      });
      svg.value = (await mermaid.render(`diagram-${drawings++}`, props.source)).svg;
    };
    onMounted(draw);
    watch(isDark, draw);
    return () =>
      svg.value ? h('div', { class: 'diagram', innerHTML: svg.value }) : h('pre', { class: 'diagram' }, props.source);
  },
});
