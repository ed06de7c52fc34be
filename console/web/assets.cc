// The files that pages need.
#include "console/web/frame.h"

namespace quorate {
namespace {

constexpr char kStyle[] = R"(:root{color-scheme:light dark;--ink:#1d2430;--dim:#566173;
--line:#d5dae2;--page:#fff;--card:#f5f7fa;--bad:#b3261e;--soon:#8a5300;--good:#17693f;
--link:#1f4f99;--bar:#1d2430;--bar-ink:#fff;--second:#0b7a75}
@media(prefers-color-scheme:dark){:root{--ink:#e6e9ef;--dim:#a2adbd;--line:#3a4453;--page:#14181f;
--card:#1e242e;--bad:#ff8a80;--soon:#f2b45c;--good:#7fd6a4;--link:#9bc1ff;--bar:#0d1015;
--bar-ink:#e6e9ef;--second:#6fd3cd}}
*{box-sizing:border-box}
html{-webkit-text-size-adjust:100%}
body{margin:0;background:var(--page);color:var(--ink);font:16px/1.5 system-ui,sans-serif}
a{color:var(--link);text-underline-offset:.15em}
:focus-visible{outline:3px solid var(--link);outline-offset:2px;border-radius:2px}
[hidden]{display:none!important}
.skip{position:absolute;left:-999px}.skip:focus{left:1rem;top:.5rem;background:var(--page);
padding:.25rem .5rem;z-index:1}
header{background:var(--bar);color:var(--bar-ink);display:flex;flex-wrap:wrap;gap:0 1.5rem;
align-items:center;padding:.25rem max(1rem,calc(50vw - 38rem))}
header nav{display:flex;flex-wrap:wrap}
header a{color:inherit;text-decoration:none;padding:.5rem .65rem;
border-bottom:3px solid transparent}
header a:hover{text-decoration:underline}
header a[aria-current]{border-color:currentColor;font-weight:600}
header :focus-visible{outline-color:currentColor;outline-offset:-3px}
main{max-width:78rem;margin:0 auto;padding:1.25rem 1rem 3rem;overflow-wrap:break-word}
h1{font-size:1.5rem;line-height:1.25;margin:0 0 .75rem;overflow-wrap:anywhere;
display:-webkit-box;-webkit-box-orient:vertical;-webkit-line-clamp:4;overflow:hidden}
h2{font-size:1.1rem;margin:1.75rem 0 .5rem}
p{margin:.4rem 0;max-width:60rem}
.said{overflow-wrap:anywhere}
.dim{color:var(--dim)}.bad{color:var(--bad)}.soon{color:var(--soon)}.good{color:var(--good)}
code,pre,.mono{font:.92em/1.5 ui-monospace,SFMono-Regular,Menlo,monospace}
code{overflow-wrap:anywhere;unicode-bidi:isolate}
pre{margin:0;white-space:pre-wrap;overflow-wrap:anywhere;unicode-bidi:isolate}
.numbers{display:grid;grid-template-columns:repeat(auto-fit,minmax(9.5rem,1fr));gap:.75rem;
margin:1rem 0;padding:0}
.numbers>div{background:var(--card);border-radius:.4rem;padding:.6rem .9rem}
.numbers>.soon,.numbers>.bad{box-shadow:inset 4px 0 currentColor}
.numbers dt{color:var(--dim);font-size:.9rem}
.numbers dd{margin:0;font-size:1.5rem;font-weight:600;line-height:1.3;overflow-wrap:anywhere}
.numbers small{display:block;font-size:.85rem;font-weight:400;color:var(--dim)}
.card{background:var(--card);border-left:4px solid var(--line);border-radius:0 .4rem .4rem 0;
padding:.7rem 1rem;margin:.75rem 0;overflow-wrap:anywhere}
.card p{margin:.15rem 0;
max-width:none}.card.now{border-color:var(--bad)}.card.next{border-color:var(--soon)}
.card .card{margin:.5rem 0 .1rem;padding-top:0;padding-bottom:0;padding-right:0}
.card.well{border-color:var(--good)}
.tag{font-size:.8rem;font-weight:600;text-transform:uppercase;letter-spacing:.04em}
.scroll{overflow-x:auto;margin:.5rem 0}
table{border-collapse:collapse;width:100%;font-size:.94rem}
.even{table-layout:fixed}
th,td{text-align:left;padding:.4rem .9rem .4rem 0;border-bottom:1px solid var(--line);
vertical-align:top}
th{color:var(--dim);font-weight:600;white-space:nowrap}
td{overflow-wrap:anywhere}.scroll td{overflow-wrap:break-word}
.n{text-align:right;padding-right:1.6rem;font-variant-numeric:tabular-nums;white-space:nowrap}
time,.keep{white-space:nowrap}
form{display:flex;flex-wrap:wrap;gap:.6rem .9rem;align-items:end;margin:.75rem 0}
label{display:flex;flex-direction:column;font-size:.88rem;color:var(--dim);gap:.15rem;
max-width:100%}
label.long{flex:1 1 16rem}
label.whole{flex:1 1 100%}
input,select,textarea,button,.button{font:inherit;color:var(--ink);background:var(--page);
border:1px solid var(--dim);border-radius:.3rem;padding:.35rem .55rem;max-width:100%;
min-height:2.4rem}
input[type=range]{padding:0;border:0;width:100%;accent-color:var(--link)}
input[type=number]{width:9rem}
textarea{font-family:ui-monospace,SFMono-Regular,Menlo,monospace;resize:vertical}
button,.button{background:var(--card);font-weight:600;cursor:pointer;text-decoration:none}
button[name=confirm]{background:var(--link);border-color:var(--link);color:var(--page)}
.title{display:flex;justify-content:space-between;align-items:start;gap:1rem}
#action{align-content:start}#action label.long{flex-basis:10rem;min-width:0}
#action p{flex:1 1 100%;margin:0}#action .check,#action label:first-child{flex-basis:100%}
#preview{border:1px solid var(--line);border-radius:.4rem;padding:.75rem 1rem;margin:.75rem 0;
align-self:start;overflow-wrap:anywhere}#preview h2{margin-top:0}
.plan{display:grid;grid-template-columns:fit-content(30%) minmax(0,1fr);
gap:.25rem 1rem;margin:.5rem 0 1rem}
.plan dt{color:var(--dim)}.plan dd{margin:0}
progress{display:block;width:90%;accent-color:var(--link)}
.pager,.tabs{display:flex;flex-wrap:wrap;gap:.25rem 1.25rem;margin:.75rem 0;align-items:center}
.tabs a[aria-current]{color:inherit;font-weight:600;text-decoration:none}
.message,.columns{border-bottom:1px solid var(--line);font-size:.94rem}
.message details{margin:0}.message details[open]{padding-bottom:.5rem}
.message summary,.columns{display:grid;gap:0 .6rem;padding:.3rem 0;align-items:baseline;
grid-template-columns:.7rem 4.8rem 7rem 13rem minmax(0,1fr) minmax(0,4fr)}
.columns{color:var(--dim)}.columns::before{content:""}
.message summary::before{content:"\25B8"}.message [open] summary::before{content:"\25BE"}
.message summary:hover{background:var(--card)}
.message summary>*{white-space:nowrap;overflow:hidden;text-overflow:ellipsis}
.message pre{background:var(--card);border-radius:.3rem;padding:.45rem .7rem;margin:.3rem 0;
max-height:24rem;overflow:auto}
.diff{background:var(--card);border-radius:.3rem;padding:.45rem 0}
.diff>*{display:block;padding:0 .7rem;text-decoration:none}
.diff ins{background:#2da44e33}.diff del{background:#f8514933}
button:disabled{opacity:.5;cursor:not-allowed}
.facts{display:flex;flex-wrap:wrap;gap:.1rem 1.25rem;margin:0}
ul{padding-left:1.2rem;margin:.4rem 0}
details{margin:.75rem 0}summary{cursor:pointer}
.scroll td.name{overflow-wrap:anywhere;min-width:6.5rem}
h2 a{font-size:.9rem;font-weight:400;margin-left:.75rem}
label.check{flex-direction:row;align-items:center;gap:.4rem}
.pair{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(22rem,100%),1fr));gap:0 2rem}
figure{margin:.75rem 0;padding-right:10px;align-self:end}
figcaption{display:flex;flex-wrap:wrap;gap:0 1rem;font-size:.94rem}
.key::before{content:"";display:inline-block;width:1.3rem;margin:0 .35rem .25rem 0;
border-top:3px solid var(--link)}.key.k1::before{border-top:3px dashed var(--second)}
.chart{display:block}.chart,.chart svg{overflow:visible}.floor{stroke:var(--line)}
.chart path{fill:none;stroke:var(--link);stroke-width:2.5;stroke-linecap:round;
stroke-linejoin:round;vector-effect:non-scaling-stroke}
.chart path.k1{stroke:var(--second);stroke-width:2;stroke-dasharray:4 5}
.flag{stroke:var(--soon);stroke-width:2}.failed{stroke:var(--bad);stroke-dasharray:4 3}
.started{stroke:var(--dim);stroke-width:1}
.chart text{fill:var(--ink);font-size:13px;font-weight:700;text-anchor:middle}
.chart .tick,.chart .unit{fill:var(--dim);font-size:12px;font-weight:400}
.chart .tick{text-anchor:end}
.plot{position:relative;margin-left:56px}
.hover{position:absolute;inset:42px 0 0;display:flex}.hover i{flex:1}
.hover [data-v]:hover{background:#8884;position:relative}
.hover [data-v]:hover::after{content:attr(data-v);position:absolute;bottom:100%;left:0;z-index:1;
white-space:pre;font:.82rem/1.35 system-ui,sans-serif;background:var(--ink);color:var(--page);
padding:.25rem .5rem;border-radius:.3rem;pointer-events:none}
.hover :nth-child(n+16):nth-last-child(-n+30):hover::after{left:auto;right:0}
.axis{display:flex;justify-content:space-between;max-width:none;margin:0 0 0 56px;
font-size:.8rem;color:var(--dim)}
.flags{margin:.4rem 0;padding-left:1.8rem;overflow-wrap:anywhere}.flags li{padding:.1rem 0}
.map td{min-width:4.5rem}
.map i{display:inline-block;width:12px;height:12px;margin:0 3px 0 0;background:var(--link)}
.map i.f{background:none;border:2px solid var(--link);border-radius:4px}
.map i.x{background:var(--bad);clip-path:polygon(20% 0,50% 30%,80% 0,100% 20%,70% 50%,100% 80%,
80% 100%,50% 70%,20% 100%,0 80%,30% 50%,0 20%)}
@media(min-width:60rem){td>.bad,td>.soon{white-space:nowrap}}
.command{display:block;background:var(--card);border-radius:.3rem;padding:.45rem .7rem;
user-select:all;white-space:pre-wrap}
@media(max-width:46rem){header{gap:0}header a{padding:.5rem .3rem;font-size:.86rem}
th,th.n{white-space:normal;vertical-align:bottom}
.numbers{grid-template-columns:repeat(auto-fit,minmax(6.3rem,1fr));gap:.4rem}
.numbers>div{padding:.4rem .55rem}.numbers dd{font-size:1.1rem}
.numbers dt,.numbers small{font-size:.78rem}.tabs{gap:.25rem .9rem}
.message summary,.columns{grid-template-columns:.7rem 4.2rem minmax(0,1fr) minmax(0,2.5fr)}
.message summary>:is(:first-child,time),.columns>:is(:first-child,:nth-child(3)){display:none}
.message [open] summary>time{display:block;grid-area:2/2/3/5}
.wide{display:none}th,td,.n{padding-right:.6rem}
.stack,.stack tbody,.stack tr,.stack td{display:block}.stack thead{display:none}
.stack tr{border-bottom:1px solid var(--line);padding:.5rem 0}
.stack td{border:0;padding:.05rem 0;text-align:left}}
)";

constexpr char kScript[] = R"('use strict';
// Pages work without this: it keeps them fresh, and lets the slider show its state at once.
const load = async (url, into, wanted = () => true) => {
  const answer = await fetch(url);
  const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
  const now = document.querySelector(into), next = page.querySelector(into);
  if (now && next && wanted()) now.replaceWith(next);
};
const follows = () => document.querySelector('main[data-follows]');
if (follows()) {
  const pause = location.pathname.endsWith('/messages') ? 2000 : 5000;
  const idle = () => {
    const main = document.querySelector('main');
    return !(document.hidden || main.contains(document.activeElement) ||
        String(getSelection()) || main.querySelector('details[open]'));
  };
  const again = async () => {
    if (idle()) await load(location.href, 'main', idle).catch(() => {});
    setTimeout(again, pause);
  };
  setTimeout(again, pause);
}
const slider = document.querySelector('form[data-live] input[type=range]');
if (slider) {
  const form = slider.form, moment = form.elements.at;
  let wanted = 0;
  slider.parentElement.hidden = false;
  slider.addEventListener('input', () => {
    const mine = ++wanted;
    moment.value = slider.value;
    setTimeout(async () => {
      if (mine !== wanted) return;
      const url = location.pathname + '?' + new URLSearchParams(new FormData(form));
      history.replaceState(null, '', url);
      await load(url, '#state', () => mine === wanted).catch(() => {});
    }, 120);
  });
}
document.addEventListener('keydown', event => {
  const field = document.querySelector('input[type=search]');
  if (event.key !== '/' || !field || event.target.matches('input,select,textarea')) return;
  event.preventDefault();
  field.focus();
});
)";

constexpr char kIcon[] = R"(<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32">)"
                         R"(<rect width="32" height="32" rx="7" fill="#1f4f99"/><g fill="#fff">)"
                         R"(<circle cx="16" cy="9" r="4"/><circle cx="9" cy="21" r="4"/>)"
                         R"(<circle cx="23" cy="21" r="4"/></g></svg>)";

}  // namespace

HttpResponse Stylesheet() { return {.content_type = "text/css; charset=utf-8", .body = kStyle}; }
HttpResponse Script() {
  return {.content_type = "text/javascript; charset=utf-8", .body = kScript};
}
HttpResponse Icon() { return {.content_type = "image/svg+xml", .body = kIcon}; }

}  // namespace quorate
