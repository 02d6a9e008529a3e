// Applies a filter as soon as it changes. Without this script, the forms have buttons.
const apply = (control) => {
  sessionStorage.setItem("filter", control.id);
  control.form.requestSubmit();
};

document.querySelectorAll(".filters form").forEach((form) => {
  form.addEventListener("change", ({ target }) => {
    if (target.type !== "text") apply(target);
  });
  // Keep the URL short: omit empty fields, and the filters that exclude nothing.
  form.addEventListener("formdata", ({ formData }) => {
    form.querySelectorAll("select:not(#experiment), details input").forEach((field) => {
      if (!field.value) formData.delete(field.name);
    });
    formData.delete("filter");
    form.querySelectorAll("fieldset").forEach((group) => {
      if (!group.querySelector("[type=checkbox]:not(:checked)")) formData.delete(group.name);
      if (!group.querySelector(":checked")) formData.append("filter", group.name);
    });
  });
  // After Back, the boxes must describe this page, and not the click that left it.
  addEventListener("pageshow", (event) => event.persisted && form.reset());
});

document.querySelectorAll(".filters .only").forEach((button) => {
  button.hidden = false;
  button.addEventListener("click", () => {
    const own = button.parentElement.querySelector("input");
    button.closest("fieldset").querySelectorAll("[type=checkbox]").forEach((box) => { box.checked = box === own; });
    apply(own);
  });
});

// The keyboard continues where it was.
document.getElementById(sessionStorage.getItem("filter"))?.focus();
sessionStorage.removeItem("filter");
