// Progressive enhancements: local times, selection autocomplete and copy buttons.
// All pages work without this script.
import "./filters.js";

// The server writes times in its own time zone, in which it also reads selections. A button switches
// to the reader's time, and the browser remembers the choice. Those times name their offset, so that
// they still select the right runs.
const times = [...document.querySelectorAll("time")];
const zone = document.querySelector(".zone");
const two = (n) => String(n).padStart(2, "0");
const wallClock = (at) => `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())} ${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`;
if (zone && times.some((time) => time.textContent !== wallClock(new Date(time.dateTime)))) {
  const here = Intl.DateTimeFormat().resolvedOptions().timeZone ?? "your time zone";
  const served = times.map((time) => time.textContent);
  const servedZone = zone.textContent;
  const offset = (minutes) => `UTC${minutes > 0 ? "-" : "+"}${two(Math.floor(Math.abs(minutes) / 60))}:${two(Math.abs(minutes) % 60)}`;
  const button = document.createElement("button");
  button.type = "button";
  const write = (local) => {
    times.forEach((time, i) => {
      const at = new Date(time.dateTime);
      const mine = `${wallClock(at).slice(0, served[i].length)} ${offset(at.getTimezoneOffset())}`;
      time.textContent = local ? mine : served[i];
      time.title = local ? served[i] : mine;
    });
    zone.firstChild.textContent = local ? `Times are in ${here}. ` : `${servedZone} `;
    button.textContent = local ? "Show the server's times" : `Show times in ${here}`;
  };
  let local = localStorage.getItem("localTimes") === "yes";
  button.addEventListener("click", () => {
    local = !local;
    localStorage.setItem("localTimes", local ? "yes" : "no");
    write(local);
  });
  zone.append(button);
  write(local);
}

// Autocomplete selections from the keys and values in the archive.
const select = document.querySelector("#select");
if (select) {
  const list = document.querySelector("#completions");
  let waiting = null;
  const complete = async () => {
    waiting?.abort();
    waiting = new AbortController();
    try {
      const answer = await fetch(new URL("../complete?select=" + encodeURIComponent(select.value), import.meta.url), { signal: waiting.signal });
      if (!answer.ok) return;
      list.replaceChildren(...(await answer.json()).map(({ text, help }) => {
        const option = document.createElement("option");
        option.value = text;
        if (help) option.label = help;
        return option;
      }));
    } catch (error) {
      if (error.name !== "AbortError") list.replaceChildren();
    }
  };
  select.addEventListener("focus", complete);
  select.addEventListener("input", complete);
}

document.querySelectorAll("pre.command").forEach((command) => {
  if (!navigator.clipboard) return; // unavailable on remote pages without TLS
  const button = document.createElement("button");
  button.type = "button";
  button.className = "copy";
  button.textContent = "Copy";
  button.addEventListener("click", async () => {
    await navigator.clipboard.writeText(command.textContent);
    button.textContent = "Copied";
  });
  command.after(button);
});

// The first page of a large archive arrives without its slides. If they cannot be loaded, the link to them stays.
const deferred = document.querySelector(".deferred a");
if (deferred) {
  const label = deferred.textContent;
  deferred.textContent = "Drawing the slides…";
  fetch(deferred.href).then((answer) => answer.text()).then((text) => {
    const page = new DOMParser().parseFromString(text, "text/html");
    document.querySelector("#opening").replaceChildren(...page.querySelector("#opening").children);
  }).catch(() => { deferred.textContent = label; });
}

// A menu closes at a click elsewhere, and with the Escape key.
const closeMenus = (except) => document.querySelectorAll(".menu[open]").forEach((menu) => { menu.open = menu.contains(except); });
addEventListener("click", (event) => closeMenus(event.target));
addEventListener("keydown", (event) => event.key === "Escape" && closeMenus(null));
