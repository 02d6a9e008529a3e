package archive

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// token is a word, a quoted name, a literal or a punctuation mark of an SQL statement.
type token struct {
	begin int
	text  string
	name  string // set for a word or quoted name: the text in lower case, without quotes
}

func (t token) end() int { return t.begin + len(t.text) }

// is reports whether the token is one of the given keywords or punctuation marks.
func (t token) is(words ...string) bool { return slices.Contains(words, strings.ToLower(t.text)) }

// spells reports whether the token can be the given name. SQLite also accepts a name as a string.
func (t token) spells(name string) bool { return t.name == name || t.is("'"+name+"'") }

// beginsAlias reports whether a token that follows a table's name gives the table an alias.
func (t token) beginsAlias() bool {
	return strings.HasPrefix(t.text, "'") || t.name != "" && !t.is(afterSource...)
}

func (t token) isOperator() bool {
	return len(t.text) == 1 && strings.ContainsAny(t.text, "+-*/%<>=|&~")
}

func (t token) precedesExpression() bool {
	return t.isOperator() || t.is(beforeExpression...) || t.is("from")
}

func isWordByte(b byte) bool {
	isDigit := '0' <= b && b <= '9'
	isLetter := 'a' <= b && b <= 'z' || 'A' <= b && b <= 'Z'
	return isDigit || isLetter || b == '_' || b == '$' || b >= utf8.RuneSelf
}

// tokenize splits a statement into tokens, and omits spaces and comments.
func tokenize(statement string) []token {
	var tokens []token
	for i := 0; i < len(statement); {
		first := statement[i]
		end := i + 1 + quoted(statement[i:])
		name := ""
		switch {
		case isWordByte(first):
			for end < len(statement) && isWordByte(statement[end]) {
				end++
			}
			if first < '0' || first > '9' {
				name = statement[i:end]
			}
		case strings.IndexByte("\"`[", first) >= 0:
			name = strings.Trim(statement[i:end], "\"`[]")
		}
		if text := statement[i:end]; text == ";" || !blank(text) {
			tokens = append(tokens, token{i, text, strings.ToLower(name)})
		}
		i = end
	}
	return tokens
}

// scope is one SELECT.
type scope struct {
	outer   *scope
	sources []source
	aliases []string // aliases of the result columns
}

// source is an entry of a FROM clause.
type source struct {
	table string // empty for a subquery
	alias string // the alias as written, or else the table's name
}

// reference is a name in an expression that is not qualified by a table name.
type reference struct {
	token int
	scope *scope
}

// resultColumn is the range of tokens of one entry of a select list.
type resultColumn struct {
	first, last int
	scope       *scope
}

// unnamedExpression reports whether SQLite is certain to use the expression's text as the
// column heading.
func (r resultColumn) unnamedExpression(tokens []token) bool {
	if r.last <= r.first {
		return false
	}
	previous := tokens[r.last-1]
	endsExpression := tokens[r.last].is(")", "null") || tokens[r.first].is("case") && tokens[r.last].is("end")
	return endsExpression && !previous.is("as") || previous.isOperator() || previous.is("and", "or", "is", "not", "like", "glob")
}

var (
	beforeExpression = strings.Fields("( , select distinct all where by on having and or not case when then else is between like glob")
	afterFrom        = strings.Fields("where group having window order limit")
	afterSelect      = strings.Fields("union intersect except conflict returning ;")
	afterSource      = slices.Concat(afterFrom, afterSelect, strings.Fields("on using join natural left right full inner cross indexed not"))
)

// nesting is the state of scanSelects within one pair of parentheses.
type nesting struct {
	scope  *scope
	clause string // the keyword that began the current clause; empty within an expression
	first  int    // first token of the current result column
}

// scanSelects finds the unqualified names and the result columns of every SELECT in a
// statement, and the tokens that name the tables of its FROM clauses. It does not validate the statement.
func scanSelects(tokens []token) (references []reference, results []resultColumn, tables []int) {
	at := func(i int) token {
		if i < 0 || i >= len(tokens) {
			return token{text: ";"}
		}
		return tokens[i]
	}
	stack := []nesting{{}}
	for i := 0; i <= len(tokens); i++ {
		t := at(i)
		previous := at(i - 1)
		here := &stack[len(stack)-1]
		beginsFrom := t.is("from") && !previous.is("distinct") // not "is distinct from"
		endsColumn := beginsFrom || t.is(",", ")") || t.is(afterFrom...) || t.is(afterSelect...)
		if here.clause == "select" && endsColumn {
			column := resultColumn{here.first, i - 1, here.scope}
			if column.last > column.first && !column.unnamedExpression(tokens) && !at(i-2).is(".") {
				here.scope.aliases = append(here.scope.aliases, previous.name)
			}
			results = append(results, column)
			here.first = i + 1
		}
		isSource := here.clause == "from" && previous.is("from", "join", ",", "(") && !at(i-2).is("distinct")
		switch {
		case t.is("("):
			inner := nesting{scope: here.scope}
			if isSource && at(i+1).is("select", "with", "values") {
				here.scope.sources = append(here.scope.sources, source{})
			} else if isSource {
				inner.clause = "from"
			}
			stack = append(stack, inner)
		case t.is(")") && len(stack) > 1:
			stack = stack[:len(stack)-1]
		case t.is("select"):
			*here = nesting{scope: &scope{}, clause: "select", first: i + 1}
			if len(stack) > 1 {
				here.scope.outer = stack[len(stack)-2].scope
			}
		case t.is("distinct", "all") && previous.is("select"):
			here.first = i + 1
		case t.is(afterSelect...):
			*here = nesting{}
		case here.scope == nil && beginsFrom && !previous.is("delete"): // UPDATE FROM
			*here = nesting{scope: &scope{}, clause: "from"}
		case here.scope == nil:
		case here.clause != "" && (beginsFrom || t.is(afterFrom...)):
			here.clause = strings.ToLower(t.text)
		case isSource:
			if at(i+1).is(".") && i+2 < len(tokens) { // a schema's name
				i += 2
			}
			tables = append(tables, i)
			from, alias := source{at(i).name, at(i).text}, at(i+1)
			if alias.is("as") {
				alias = at(i + 2)
			}
			if alias.beginsAlias() {
				from.alias = alias.text
			}
			here.scope.sources = append(here.scope.sources, from)
		case here.clause == "order" && previous.is("by", ",") && !at(i+1).isOperator() && slices.Contains(here.scope.aliases, t.name):
			// In ORDER BY, the alias of a result column takes precedence.
		case t.name != "" && !at(i+1).is(".", "(") && previous.precedesExpression():
			references = append(references, reference{i, here.scope})
		}
	}
	return references, results, tables
}
