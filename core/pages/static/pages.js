// Progressive enhancements: local times, selection autocomplete, copy buttons and live charts.
// All pages work without this script.

// The server writes times in UTC. A button switches between UTC and local time, and the browser
// remembers the choice.
const times = [...document.querySelectorAll("time")];
const zone = document.querySelector(".zone");
const here = Intl.DateTimeFormat().resolvedOptions().timeZone ?? "";
if (times.length && zone && here !== "UTC") {
  const inUTC = times.map((time) => time.textContent);
  const two = (n) => String(n).padStart(2, "0");
  const local = (at) => `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())} ${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`;
  const button = document.createElement("button");
  button.type = "button";
  const write = (utc) => {
    times.forEach((time, i) => {
      const mine = local(new Date(time.dateTime));
      time.textContent = utc ? inUTC[i] : mine;
      time.title = utc ? `${mine} ${here}` : inUTC[i];
    });
    zone.firstChild.textContent = utc ? "Times are in UTC. " : `Times are in ${here}. `;
    button.textContent = utc ? `Show them in ${here}` : "Show them in UTC";
  };
  let utc = localStorage.getItem("utc") === "yes";
  button.addEventListener("click", () => {
    utc = !utc;
    localStorage.setItem("utc", utc ? "yes" : "no");
    write(utc);
  });
  zone.append(button);
  write(utc);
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
  button.textContent = "Copy the command";
  button.addEventListener("click", async () => {
    await navigator.clipboard.writeText(command.textContent);
    button.textContent = "Copied";
  });
  command.after(button);
});

const live = document.querySelector("#live");
if (live) import("./live.js").then(({ follow }) => follow(live));

// Replace the static timeline chart with the interactive one.
const course = document.querySelector("[data-course]");
if (course) import("./course.js").then(({ charted }) => {
  const figure = document.querySelector("#timeline figure");
  figure.prepend(course);
  figure.querySelectorAll(".chart, .series").forEach((part) => part.classList.add("replaced"));
  charted(course).draw(JSON.parse(course.dataset.course));
});
